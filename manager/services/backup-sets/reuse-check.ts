/**
 * Checks the repositories of the last set, before a user is told that it counts as one of now. The user may delete the
 * data next. A new backup would have noticed a lost key or index, and a list of snapshots does not.
 */
import { getErrorMessage, SwarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { mapConcurrently } from '../../../lib/map-concurrently.js';
import { runWithTimeout } from '../../../lib/timeout.js';
import type { ResticRepository } from '../../../model/volume/calls/backup.js';
import { resolveAnyTarget } from '../../data/backups/built-in/target.js';
import { createBackupTimeLimit, getOwnRepository, withBackupStatus } from '../../data/backups/repository.js';
import { buildVolumeUpdate } from '../../rules/volumes/operation.js';
import { listSetDestinations } from './catalog.js';
import type { StackOperationRun } from './stack-run.js';

/** Returns what is wrong, as warnings. If there is any, the next attempt stores a new set. */
export async function checkReusedSet(execution: StackOperationRun): Promise<string[]> {
  const { view, operation, options } = execution;
  const listVolumes = () => operation.volumes.flatMap(({ id }) => view.volumes.get(id) ?? []);
  const places = [
    ...listVolumes().map(({ id, node_id, policy }) => {
      const target = resolveAnyTarget(view, policy.backup?.target ?? operation.set.target);
      return { volumeId: id, nodeId: node_id, repository: getOwnRepository(view, target, id) };
    }),
    ...listSetDestinations(view, operation.set).map((repository) => ({
      volumeId: '',
      nodeId: options.nodeId,
      repository,
    })),
  ];
  const results = await mapConcurrently(places, limits.backup_lists_max, async ({ volumeId, nodeId, repository }) => {
    // A check that was due has just read some of the data, which a brief one does not.
    const known = (view.volumes.get(volumeId)?.backup_status ?? execution.record.status).damage;
    return { volumeId, ...(known === '' ? await checkBriefly(execution, nodeId, repository) : { damage: known }) };
  });
  const warnings = results.flatMap(({ damage, failure }) =>
    damage === '' ? (failure ?? []) : `the repository is damaged: ${damage}`,
  );
  if (warnings.length === 0) return [];
  const findDamage = (id: string): string =>
    results.find(({ volumeId, damage }) => volumeId === id && damage !== '')?.damage ?? '';
  await execution.advance(() => ({
    record: { status: { ...execution.record.status, content_id: '', damage: findDamage('') } },
    changes: listVolumes()
      .filter(({ id }) => findDamage(id) !== '')
      .map((volume) => buildVolumeUpdate(withBackupStatus(volume, { damage: findDamage(volume.id) }))),
  }));
  return warnings;
}

/** A failure is left to the new set, which fails too if the repository is unusable. */
async function checkBriefly(
  { options: { callNode, clock }, signal }: StackOperationRun,
  nodeId: string,
  repository: ResticRepository,
): Promise<{ damage: string; failure?: string }> {
  try {
    return await runWithTimeout(
      clock,
      createBackupTimeLimit('check', limits.backup_timeout_default_ms, signal),
      (signal) => callNode(nodeId, 'backup-check', { repository, isBrief: true }, { signal }),
    );
  } catch (error) {
    if (signal.aborted || !(error instanceof SwarmError)) throw error;
    return { damage: '', failure: `the repository was not checked: ${getErrorMessage(error)}` };
  }
}
