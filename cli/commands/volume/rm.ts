/**
 * `swarm volume rm`: removes copies of volumes from nodes. A local volume can exist on several nodes, for example after
 * a move, but tasks use only one copy. Another copy is "stale" if the copy in use has replaced it, and "split" if it
 * may have data that the copy in use lacks.
 */
import { checkVolumeName } from '../../../engine/archives/volume-name.js';
import { hasCode, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import type { App } from '../../app.js';
import type { ExitCode } from '../../exit-codes.js';
import { joinLines } from '../../render/escape.js';
import { listKnownCopies, formatCopyRef, formatVolumeRef } from '../../../model/volume/refs.js';
import { findNode } from '../node/self.js';
import { runForEach, fetchNodeNames, type AddCommand } from '../shared.js';
import { fetchVolumeDoubts, listVolumes } from './records.js';

interface Options {
  stale?: boolean;
  force?: boolean;
}

/** `label` is NODE:VOLUME, for output. */
interface CopyToRemove {
  node: string;
  name: string;
  label: string;
}

export const addVolumeRm: AddCommand = (command, app) => {
  command
    .argument('[copy...]', 'NODE:VOLUME. With --stale: names of volumes')
    .option('--stale', 'Remove the stale copies of these volumes, or of all volumes')
    .option('-f, --force', 'Also remove a copy that is not stale, and so may be the only one with its data')
    .addHelpText(
      'after',
      `
The data is deleted. Backups stay. A copy that a running container uses is never removed. A stale
copy is looked at first: if something has written to it, it is split, and needs --force and its name.

Examples:
  swarm volume rm host-1:shop_db
  swarm volume rm --stale shop_db
  swarm volume rm --force host-2:old_uploads`,
    )
    .action(
      app.action<Options>(async (refs, { stale, force = false }) => {
        if (stale && force) throw usageError('--force needs each copy by name, as NODE:VOLUME, and not --stale');
        if (!stale && refs.length === 0) throw usageError('name a copy as NODE:VOLUME, or use --stale');
        return removeCopies(app, stale ? await listStaleCopies(app, refs) : refs.map(parseCopyRef), force);
      }),
    );
};

const usageError = (why: string): Error => swarmError('USAGE', { why });

function parseCopyRef(ref: string): CopyToRemove {
  const colon = ref.indexOf(':');
  if (colon < 1)
    throw usageError(`name the node too, as in NODE:${ref.slice(colon + 1)}, or use --stale for the stale copies`);
  if (colon === ref.length - 1) throw usageError(`name the volume too, as in ${ref}shop_db`);
  checkVolumeName(ref.slice(colon + 1));
  return { node: ref.slice(0, colon), name: ref.slice(colon + 1), label: ref };
}

/**
 * Returns the stale copies of these volumes, or of all volumes. Prints a note for each split copy, which it finds among
 * the warnings about the volumes' data ("doubts").
 */
async function listStaleCopies(app: App, refs: readonly string[]): Promise<CopyToRemove[]> {
  const volumes =
    refs.length > 0 ? await Promise.all(refs.map((ref) => app.cluster.getVolume({ ref }))) : await listVolumes(app);
  const stale = volumes.flatMap(listKnownCopies).filter(({ state }) => state === 'stale');
  if (stale.length === 0) app.io.err('There is no stale copy.\n');
  const split = (await fetchVolumeDoubts(app, volumes)).filter(({ kind }) => kind === 'split');
  app.io.err(joinLines(split.map(({ text }) => `Kept: ${text}. "swarm status" says what to do.`)));
  const names = await fetchNodeNames(app, stale.length > 0);
  return stale.map((copy) => ({ node: copy.nodeId, name: copy.name, label: formatCopyRef(copy, names) }));
}

function removeCopies(app: App, targets: readonly CopyToRemove[], force: boolean): Promise<ExitCode> {
  const options = { checkCommand: 'swarm volume ls', timeoutMs: limits.volume_removal_ms };
  return runForEach(app, targets, async (target) => {
    const copy = { node: await findCopyNodeId(app, target), name: target.name };
    await app.cluster.removeVolumeCopy({ copy, force }, options);
    app.io.out(joinLines([target.label]));
  });
}

/** "swarm volume ls" also shows data on a removed node, under that node's ID. */
async function findCopyNodeId(app: App, { node, name }: CopyToRemove): Promise<string> {
  try {
    return (await findNode(app, node)).id;
  } catch (error) {
    const volumes = hasCode(error, 'NOT_FOUND') ? await listVolumes(app) : [];
    const lost = volumes.find((volume) => volume.node_id === node && volume.name === name);
    if (!lost) throw error;
    throw swarmError('VOLUME_NODE_REMOVED', { name, ref: shellQuote(formatVolumeRef(lost, volumes, new Map())) });
  }
}
