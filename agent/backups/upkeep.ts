/**
 * Maintains a restic repository: confirms a snapshot so that it counts as a backup, applies the retention policy, and
 * checks for damage.
 */
import { hasCode, messageOf, swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { RequestOf, ResultOf } from '../../model/volume/calls/calls.js';
import type { Restic } from './restic.js';
import {
  backupsIn,
  chainStarts,
  CONFIRMED,
  isPinned,
  keepOptions,
  SUSPECT,
  UNCONFIRMED,
  type Snapshot,
} from './snapshots.js';
import { pastLocks } from './unlock.js';

const ALONE = { exclusive: true };
/** The maximum number of snapshots that one backup removes. Their ids must fit into a command line. */
const REMOVALS_MAX = 1000;

export async function confirmBackup(
  restic: Restic,
  { snapshot, keep, suspect, keptSets }: RequestOf<'backup-confirm'>,
): Promise<ResultOf<'backup-confirm'>> {
  const host = suspect ? SUSPECT : CONFIRMED;
  const rewrite = () => restic.run(['rewrite', '--new-host', host, '--', snapshot]);
  const { detail } = await pastLocks(restic, { exclusive: false }, rewrite);
  // The backup is already confirmed, so a failure to apply the retention policy is only a warning.
  const { snapshots, expired, unplanned } = await restic.planRetention(keepOptions(keep)).then(
    (plan) => ({ ...plan, unplanned: '' }),
    async (error: unknown) => ({ snapshots: await restic.snapshots(), expired: [], unplanned: messageOf(error) }),
  );
  const [backup] = backupsIn(
    snapshots.filter(({ original }) => original === snapshot),
    { withSuspect: true },
  );
  if (!backup) {
    const why = detail || `it has no snapshot ${snapshot}`;
    throw swarmError('RESTIC_FAILED', { command: 'rewrite', address: restic.address, detail: why });
  }
  const failure =
    unplanned ||
    (await removeOld(restic, snapshots, {
      expired: expired.filter((one) => one.hostname === host && !isPinned(one, keptSets)),
      newest: backup.snapshot,
    }).catch(messageOf));
  return { backup, warnings: failure === '' ? [] : [`old backups were not removed: ${failure}`] };
}

interface Retention {
  expired: Snapshot[];
  newest: string;
}

/** Also removes unconfirmed snapshots. Returns restic's error output, or "". */
async function removeOld(restic: Restic, snapshots: Snapshot[], { expired, newest }: Retention): Promise<string> {
  const spared = chainStarts(backupsIn(snapshots), new Set(expired.map(({ id }) => id)));
  const old = expired.filter(({ id }) => !spared.includes(id));
  const unconfirmed = snapshots.filter(({ hostname }) => hostname === UNCONFIRMED);
  // If another node's clock is ahead, the newest backup looks old to restic.
  const ids = [...unconfirmed, ...old].map(({ id }) => id).filter((id) => id !== newest);
  if (ids.length === 0) return '';
  return (await pastLocks(restic, ALONE, () => restic.run(['forget', '--json', ...ids.slice(0, REMOVALS_MAX)]))).detail;
}

/**
 * Checks the repository, and prunes it only if it is intact: in a damaged repository, data that seems unused may be
 * needed for a repair.
 */
export async function checkRepository(restic: Restic, whole: boolean): Promise<ResultOf<'backup-check'>> {
  const args = ['check', '--json', whole ? '--read-data' : `--read-data-subset=${await bytesToRead(restic)}B`];
  // Other failures, such as a lost connection, say nothing about the data.
  const accepts = (failure: Error): boolean => hasCode(failure, 'RESTIC_FAILED');
  const { summary, detail, failure } = await pastLocks(restic, ALONE, () => restic.run(args, { accepts }));
  if (summary.num_errors) return { damage: detail || `restic has found ${summary.num_errors} errors` };
  if (failure) throw failure;
  await pastLocks(restic, ALONE, () => restic.run(['prune']));
  return { damage: '' };
}

async function bytesToRead(restic: Restic): Promise<number> {
  const snapshots =
    restic.knownSnapshots ??
    (await restic.snapshots().catch((error: unknown) => {
      if (!hasCode(error, 'RESTIC_FAILED')) throw error;
      return []; // `restic check` will report the damage
    }));
  return Math.max(limits.restic_check_bytes_min, Math.ceil((backupsIn(snapshots).at(-1)?.bytes ?? 0) / 10));
}
