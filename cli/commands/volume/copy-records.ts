/**
 * Connects `swarm volume cp` with the managers' records of volumes. A record names the node with the true copy (the
 * authoritative copy, which tasks use). A stale copy is one that another copy has replaced.
 */
import { hasCode, messageOf, SwarmError } from '../../../lib/errors.js';
import { involvesNode } from '../../../model/volume/activity.js';
import { checkAdmits } from '../../../model/volume/arbiter.js';
import type { App } from '../../app.js';
import type { NodeVolume } from '../../containers/volume.js';
import { copiesOf, copyRef, volumeRef } from '../../../model/volume/refs.js';
import { nodeNames } from '../shared.js';
import { listVolumes } from './records.js';

/** Returns a warning if the source is a stale copy. */
export async function sourceWarnings(app: App, { node, name }: NodeVolume): Promise<string[]> {
  const copies = (await listVolumes(app)).flatMap(copiesOf);
  const source = copies.find((copy) => copy.nodeId === node.nodeId && copy.name === name);
  if (source?.state !== 'stale') return [];
  const current = copies.find(({ volume, state }) => volume === source.volume && state === 'true');
  const where = current ? `: the true one is ${copyRef(current, await nodeNames(app, true))}` : '';
  return [`${node.name}:${name} is a stale copy${where}`];
}

/**
 * Throws if an operation on the destination volume conflicts with a copy. The phase of a stack's restore makes no
 * difference to that decision, so it is not fetched.
 */
export async function checkDestination(app: App, { node, name }: NodeVolume): Promise<void> {
  for (const volume of await listVolumes(app))
    if (volume.name === name && involvesNode(volume, node.nodeId))
      checkAdmits({ stackBackups: new Map() }, volume, 'copy');
}

/** Registers the new copy with the managers. Returns their errors as warnings, since the copy itself has succeeded. */
export async function noteCopy(
  app: App,
  { node, name }: NodeVolume,
  source: NodeVolume | undefined,
): Promise<string[]> {
  try {
    await app.cluster.noteVolumeCopy({ node: node.nodeId, name }, { shownBy: 'swarm volume ls' });
    const all = await listVolumes(app);
    const { volume, state } =
      all.flatMap(copiesOf).find((one) => one.nodeId === node.nodeId && one.name === name) ?? {};
    const isOfTrueCopy = source?.name === name && source.node.nodeId === volume?.node_id;
    if (!volume || state === 'true' || isOfTrueCopy) return [];
    const ref = volumeRef(volume, all, await nodeNames(app, true));
    return [
      `another node has the true copy of ${name}. To use this one instead, run "swarm volume use ${ref} ${node.name}"`,
    ];
  } catch (error) {
    if (!(error instanceof SwarmError)) throw error;
    if (hasCode(error, 'UNIMPLEMENTED')) return [];
    return [
      `the managers may not know of this copy: ${messageOf(error)}. To use it, run "swarm volume use ${name} ${node.name}"`,
    ];
  }
}
