/**
 * Maintains a restic repository: confirms a snapshot so that it counts as a backup, applies the retention policy, and
 * checks for damage.
 *
 * A snapshot's `hostname` field is used to store its status: unconfirmed, confirmed, or suspect. Retention spares a
 * snapshot that is pinned, which means that it is part of a whole-stack backup that still exists (listed in
 * `keptSets`). It also spares the PostgreSQL base backup that starts a "chain" (an unbroken history of the WAL) while
 * an older backup is kept.
 */
import { hasCode, getErrorMessage, swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { NodeCallRequest, NodeCallResult } from '../../model/volume/calls/calls.js';
import type { Restic } from './restic.js';
import {
  toStoredBackups,
  findExpiredChainStarts,
  CONFIRMED_HOST,
  isPinned,
  toKeepOptions,
  SUSPECT_HOST,
  UNCONFIRMED_HOST,
  type ResticSnapshot,
} from './snapshots.js';
import { withLockRecovery } from './unlock.js';

const EXCLUSIVE = { exclusive: true };
/** The maximum number of snapshots that one backup removes. Their ids must fit into a command line. */
const FORGET_BATCH_MAX = 1000;
/** Of a holder's room. The rest is for the rounding to blocks, and for other backups that run meanwhile. */
const REPACK_SHARE = 0.9;

/**
 * Sets the snapshot's status, and then removes the snapshots that the retention policy `keep` no longer covers. `restic
 * rewrite` replaces the snapshot with a new one, whose field `original` has the old id.
 */
export async function confirmBackup(
  restic: Restic,
  { snapshot, keep, suspect, keptSets, spared = [] }: NodeCallRequest<'backup-confirm'>,
): Promise<NodeCallResult<'backup-confirm'>> {
  const newStatus = suspect ? SUSPECT_HOST : CONFIRMED_HOST;
  const rewrite = () => restic.run(['rewrite', '--new-host', newStatus, '--', snapshot]);
  const { detail } = await withLockRecovery(restic, { exclusive: false }, rewrite);
  // The backup is already confirmed, so a failure to apply the retention policy is only a warning.
  const {
    snapshots,
    expired,
    unplanned: planError,
  } = await restic.planRetention(toKeepOptions(keep)).then(
    (plan) => ({ ...plan, unplanned: '' }),
    async (error: unknown) => ({
      snapshots: await restic.listSnapshots(),
      expired: [],
      unplanned: getErrorMessage(error),
    }),
  );
  const [backup] = toStoredBackups(
    snapshots.filter(({ original }) => original === snapshot),
    { withSuspect: true },
  );
  if (!backup) {
    const reason = detail || `it has no snapshot ${snapshot}`;
    throw swarmError('RESTIC_FAILED', { command: 'rewrite', address: restic.address, detail: reason });
  }
  const cleanupError =
    planError ||
    (await removeExpiredSnapshots(restic, snapshots, {
      expired: expired.filter(
        (candidate) =>
          candidate.hostname === newStatus && !isPinned(candidate, keptSets) && !spared.includes(candidate.id),
      ),
      newest: backup.snapshot,
    }).catch(getErrorMessage));
  return { backup, warnings: cleanupError === '' ? [] : [`old backups were not removed: ${cleanupError}`] };
}

interface RetentionPlan {
  expired: ResticSnapshot[];
  newest: string;
}

/** Removes the expired and the unconfirmed snapshots, but never `newest`. Returns restic's error output, or "". */
async function removeExpiredSnapshots(
  restic: Restic,
  snapshots: ResticSnapshot[],
  { expired, newest }: RetentionPlan,
): Promise<string> {
  const chainStartIds = findExpiredChainStarts(toStoredBackups(snapshots), new Set(expired.map(({ id }) => id)));
  const removable = expired.filter(({ id }) => !chainStartIds.includes(id));
  const unconfirmed = snapshots.filter(({ hostname }) => hostname === UNCONFIRMED_HOST);
  // `newest` is excluded explicitly: if another node's clock is ahead, restic may take the newest backup for an expired
  // one.
  const ids = [...unconfirmed, ...removable].map(({ id }) => id).filter((id) => id !== newest);
  return ids.length === 0 ? '' : forgetSnapshots(restic, ids.slice(0, FORGET_BATCH_MAX));
}

/**
 * Returns restic's error output, or "". `restic forget` only deletes the files of snapshots, and waits for a lock that
 * protects the restic of other users. A held repository has none.
 */
async function forgetSnapshots(restic: Restic, ids: readonly string[]): Promise<string> {
  const { holder } = restic.container;
  if (!holder)
    return (await withLockRecovery(restic, EXCLUSIVE, () => restic.run(['forget', '--json', ...ids]))).detail;
  for (const id of ids) await holder.deleteSnapshot(id);
  return '';
}

/**
 * Checks the repository, and prunes it only if it is intact: in a damaged repository, data that seems unused may be
 * needed for a repair.
 */
export async function checkRepository(restic: Restic, readsAllData: boolean): Promise<NodeCallResult<'backup-check'>> {
  const args = [
    'check',
    '--json',
    readsAllData ? '--read-data' : `--read-data-subset=${await computeBytesToCheck(restic)}B`,
  ];
  // A failure that restic itself reports is returned instead of thrown, since it may mean damage. Other failures, such
  // as a lost connection, say nothing about the data.
  const isAcceptable = (failure: Error): boolean => hasCode(failure, 'RESTIC_FAILED');
  const { summary, detail, failure } = await withLockRecovery(restic, EXCLUSIVE, () =>
    restic.run(args, { isAcceptable }),
  );
  if (summary.num_errors) return { damage: detail || `restic has found ${summary.num_errors} errors` };
  if (failure) throw failure;
  await removeUnusedData(restic);
  return { damage: '' };
}

/** Finds lost files, and changes nothing. It takes no lock, so only the full check may call a finding damage. */
export async function checkRepositoryBriefly(restic: Restic): Promise<NodeCallResult<'backup-check'>> {
  const isAcceptable = (failure: Error): boolean => hasCode(failure, 'RESTIC_FAILED');
  const { summary, failure } = await restic.run(['check', '--json', '--no-lock', '--with-cache'], { isAcceptable });
  return failure || summary.num_errors ? checkRepository(restic, false) : { damage: '' };
}

/** Removes the snapshots, and then the data that no other snapshot needs. */
export async function pruneRepository(restic: Restic, snapshots: readonly string[]): Promise<object> {
  for (let start = 0; start < snapshots.length; start += FORGET_BATCH_MAX) {
    const args = ['forget', '--json', '--', ...snapshots.slice(start, start + FORGET_BATCH_MAX)];
    await withLockRecovery(restic, EXCLUSIVE, () => restic.run(args));
  }
  await removeUnusedData(restic);
  return {};
}

/** restic writes the used parts of files anew before it removes these files. So it must not plan more than fits. */
async function removeUnusedData(restic: Restic): Promise<void> {
  const prune = (...options: string[]) => withLockRecovery(restic, EXCLUSIVE, () => restic.run(['prune', ...options]));
  const { holder } = restic.container;
  if (!holder) return void (await prune());
  let lastBytes = Infinity;
  for (let round = 0; round < limits.held_prune_rounds_max; round++) {
    const { repositoryBytes, roomBytes } = await holder.readRoom();
    if (repositoryBytes >= lastBytes) return;
    await prune('--max-repack-size', `${Math.floor(REPACK_SHARE * roomBytes)}B`);
    if (REPACK_SHARE * roomBytes >= repositoryBytes) return;
    lastBytes = repositoryBytes;
  }
}

/** Returns how much data a partial check reads: a tenth of the newest backup's size, but at least a fixed minimum. */
async function computeBytesToCheck(restic: Restic): Promise<number> {
  const snapshots =
    restic.cachedSnapshots ??
    (await restic.listSnapshots().catch((error: unknown) => {
      if (!hasCode(error, 'RESTIC_FAILED')) throw error;
      return []; // `restic check` will report the damage
    }));
  return Math.max(limits.restic_check_bytes_min, Math.ceil((toStoredBackups(snapshots).at(-1)?.bytes ?? 0) / 10));
}
