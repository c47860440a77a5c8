/**
 * `swarm volume rm`: removes copies of volumes from nodes. A stale copy has been replaced by another copy. A split copy
 * may have data that the copy in use lacks.
 */
import { checkVolumeName } from '../../../engine/archives/volume-name.js';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import type { App } from '../../app.js';
import type { ExitCode } from '../../exit-codes.js';
import { asLines } from '../../render/visible.js';
import { copiesOf, copyRef } from '../../../model/volume/refs.js';
import { findNode } from '../node/self.js';
import { forEach, nodeNames, type AddCommand } from '../shared.js';
import { doubtsAbout, listVolumes } from './records.js';

interface Options {
  stale?: boolean;
  force?: boolean;
}

/** `label` is NODE:VOLUME, for output. */
interface Target {
  node: string;
  name: string;
  shown: string;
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
        if (stale && force) throw usage('--force needs each copy by name, as NODE:VOLUME, and not --stale');
        if (!stale && refs.length === 0) throw usage('name a copy as NODE:VOLUME, or use --stale');
        return remove(app, stale ? await staleCopies(app, refs) : refs.map(targetOf), force);
      }),
    );
};

const usage = (why: string): Error => swarmError('USAGE', { why });

function targetOf(ref: string): Target {
  const at = ref.indexOf(':');
  if (at < 1) throw usage(`name the node too, as in NODE:${ref.slice(at + 1)}, or use --stale for the stale copies`);
  if (at === ref.length - 1) throw usage(`name the volume too, as in ${ref}shop_db`);
  checkVolumeName(ref.slice(at + 1));
  return { node: ref.slice(0, at), name: ref.slice(at + 1), shown: ref };
}

async function staleCopies(app: App, refs: readonly string[]): Promise<Target[]> {
  const volumes =
    refs.length > 0 ? await Promise.all(refs.map((ref) => app.cluster.getVolume({ ref }))) : await listVolumes(app);
  const stale = volumes.flatMap(copiesOf).filter(({ state }) => state === 'stale');
  if (stale.length === 0) app.io.err('There is no stale copy.\n');
  const split = (await doubtsAbout(app, volumes)).filter(({ kind }) => kind === 'split');
  app.io.err(asLines(split.map(({ text }) => `Kept: ${text}. "swarm status" says what to do.`)));
  const names = await nodeNames(app, stale.length > 0);
  return stale.map((copy) => ({ node: copy.nodeId, name: copy.name, shown: copyRef(copy, names) }));
}

function remove(app: App, targets: readonly Target[], force: boolean): Promise<ExitCode> {
  const options = { shownBy: 'swarm volume ls', timeoutMs: limits.volume_removal_ms };
  return forEach(app, targets, async ({ node, name, shown }) => {
    const copy = { node: (await findNode(app, node)).id, name };
    await app.cluster.removeVolumeCopy({ copy, force }, options);
    app.io.out(asLines([shown]));
  });
}
