/**
 * The procedure that restores the volumes of a backup set (the backup of a whole stack). It restores all of them into
 * staging volumes before it replaces any.
 */
import { must } from '../../../lib/assert.js';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { mapConcurrently } from '../../../lib/map-concurrently.js';
import { stagingName } from '../../../model/volume/calls/staging.js';
import { draftOf } from '../../store/draft.js';
import type { Outcome, Procedure, Run, VolumeChange, VolumeRun } from '../volumes/run.js';
import { withPool } from './pool.js';
import {
  adopt,
  ADOPTING,
  afterFailure,
  keepLastCommits,
  oldPlaces,
  withRestoredData,
  type StagedData,
} from './restore.js';
import { about } from './set-backup.js';
import { discard, stageInPool, type StageOptions } from './stage.js';

export const setRestoreProcedure = (options: StageOptions): Procedure => ({
  run: (run) => restore(run, options),
  failed: afterFailure,
  cleanUp: async (run, signal) => {
    await Promise.all(run.volumes.map((volume) => discard(run.partFor(volume), options, signal)));
  },
  keepsHold: true,
});

async function restore(run: Run, options: StageOptions): Promise<Outcome> {
  const { view, operation, clock, signal } = run;
  run.beginParts('restoring the volumes', run.volumes);
  const all = await withPool({ ...options, clock }, operation.id, (pooled) =>
    mapConcurrently(partsOf(run), limits.set_copies_max, async (part) => {
      if (operation.attempts > 1) await discard(part, options, signal);
      const staging: Promise<StagedData> = part.operation.backup?.target
        ? stageInPool(part, pooled)
        : stageNothing(part, options);
      const staged = await about(part.volume, staging);
      run.finishPart(part.volume);
      return { part, staged };
    }),
  );
  await Promise.all(all.map(({ part }) => keepLastCommits(part, options)));
  await run.enter('staged', 'waiting for the services to stop');
  // The hold, which stops the volumes' tasks, ends with the commit. From then on, only being stopped keeps the
  // services' current version away from the restored data.
  await run.until(
    () =>
      view.stackBackups.get(operation.stack)?.operation?.phase === 'replacing' &&
      [...view.services.byStack(operation.stack)].every(({ stopped }) => stopped),
  );
  await run.hold(limits.restore_pause_ms);
  await run.enter('adopting', ADOPTING);
  const changes = new Map<string, VolumeChange>();
  const old: string[] = [];
  for (const { part, staged } of all) {
    const adopted = await about(part.volume, adopt(part, staged.staging, options));
    changes.set(part.volume.id, withRestoredData(part, staged, adopted));
    old.push(...oldPlaces(view, part.volume, part.operation.node_id, adopted.setAside));
  }
  const set = view.stackBackups.get(operation.stack)?.operation?.set.id ?? '';
  const kept = old.length > 0 ? `. The old data stays in ${old.join(', ')} until you remove it` : '';
  return {
    message: `restored from the backup set ${set}${kept}`,
    change: (volume, view) => must(changes.get(volume.id), 'the result of a volume')(volume, view),
  };
}

/** Stages an empty volume, for a folder that had only the project's files. Its next task puts them there again. */
async function stageNothing({ volume, operation, signal }: VolumeRun, { callNode }: StageOptions): Promise<StagedData> {
  const staging = stagingName(volume.name, operation);
  await callNode(operation.node_id, 'staging-create', { volume: volume.name, staging }, { signal });
  return { staging, moment: volume.created_at, choice: null };
}

/**
 * Returns a run for each volume, with a view that has the set's services. Dumps and base backups are loaded by the
 * services and commands of the set, which the cluster does not have yet.
 */
function partsOf(run: Run): VolumeRun[] {
  const whole = run.view.stackBackups.get(run.operation.stack)?.operation;
  if (whole?.id !== run.operation.id) throw swarmError('CANCELLED', { why: 'the operation has ended' });
  const view = draftOf(run.view);
  for (const { id } of run.view.services.byStack(run.operation.stack)) view.services.remove(id);
  for (const service of whole.services) view.services.put(service);
  return run.volumes.map((volume) => {
    const { policy } = whole.volumes.find(({ id }) => id === volume.id) ?? volume;
    return { ...run.partFor({ ...volume, policy }), view };
  });
}
