/**
 * Connects `swarm volume cp` with the managers' records of volumes. A local volume may have copies on several nodes.
 * Its record names the node with the true copy (state 'true').
 */
import { getErrorMessage, SwarmError } from '../../../lib/errors.js';
import { involvesNode } from '../../../model/volume/activity.js';
import { ensureVolumeAllows } from '../../../model/volume/arbiter.js';
import type { App } from '../../app.js';
import type { VolumeOnNode } from '../../containers/volume.js';
import { listKnownCopies, formatCopyRef, formatVolumeRef } from '../../../model/volume/refs.js';
import { fetchNodeNames } from '../shared.js';
import { listVolumes } from './records.js';

/** Returns a warning if the source is a stale copy. */
export async function listSourceWarnings(app: App, { node, name }: VolumeOnNode): Promise<string[]> {
  const copies = (await listVolumes(app)).flatMap(listKnownCopies);
  const source = copies.find((copy) => copy.nodeId === node.nodeId && copy.name === name);
  if (source?.state !== 'stale') return [];
  const trueCopy = copies.find(({ volume, state }) => volume === source.volume && state === 'true');
  const trueCopyHint = trueCopy ? `: the true one is ${formatCopyRef(trueCopy, await fetchNodeNames(app, true))}` : '';
  return [`${node.name}:${name} is a stale copy${trueCopyHint}`];
}

/**
 * Throws if a move, backup or restore of the destination volume is in progress and forbids copying into it.
 * `stackBackups`, the state of backups of whole stacks, does not affect that decision, so it is left empty.
 */
export async function checkDestination(app: App, { node, name }: VolumeOnNode): Promise<void> {
  for (const volume of await listVolumes(app))
    if (volume.name === name && involvesNode(volume, node.nodeId))
      ensureVolumeAllows({ stackBackups: new Map() }, volume, 'copy');
}

/**
 * Registers the new copy with the managers. Returns a warning if tasks will keep using a copy on another node, unless
 * the data came from that copy. Errors also become warnings, since the copy itself has succeeded.
 */
export async function recordCopy(
  app: App,
  { node, name }: VolumeOnNode,
  source: VolumeOnNode | undefined,
): Promise<string[]> {
  try {
    await app.cluster.noteVolumeCopy({ node: node.nodeId, name }, { checkCommand: 'swarm volume ls' });
    const volumes = await listVolumes(app);
    const { volume, state } =
      volumes.flatMap(listKnownCopies).find((copy) => copy.nodeId === node.nodeId && copy.name === name) ?? {};
    const isFromTrueCopy = source?.name === name && source.node.nodeId === volume?.node_id;
    if (!volume || state === 'true' || isFromTrueCopy) return [];
    const ref = formatVolumeRef(volume, volumes, await fetchNodeNames(app, true));
    return [
      `another node has the true copy of ${name}. To use this one instead, run "swarm volume use ${ref} ${node.name}"`,
    ];
  } catch (error) {
    if (!(error instanceof SwarmError)) throw error;
    return [
      `the managers may not know of this copy: ${getErrorMessage(error)}. To use it, run "swarm volume use ${name} ${node.name}"`,
    ];
  }
}
