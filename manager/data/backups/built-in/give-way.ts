/** Frees room on a holder, one step at a time, so that no more backups go than must. */
import { formatBackupSetRepositoryId, parseBackupSetRepositoryId } from '../../../../model/stack/backup.js';
import type { StoredBackup } from '../../../../model/volume/calls/backup.js';
import type { HeldRepository } from '../../../../proto/types.js';
import { formatNodeName } from '../../../rules/volumes/find.js';
import { chooseNodeToReadTarget } from '../nodes.js';
import { listHeldBackups, type HolderCaller } from './list.js';
import { buildRecordWrites, findSubjectStatus, isHolderUp, toDiscarded } from './records.js';
import { buildSkip } from './skips.js';
import { toHeldRepository } from './target.js';
import { mayBeOnlyCopy, orderForGivingWay } from './upkeep.js';

/**
 * Returns false if nothing is left that may go. A last good backup goes only with `isDiskFilling`, and never for the
 * sake of another backup.
 */
export async function giveWay(
  caller: HolderCaller,
  nodeId: string,
  { isDiskFilling }: { isDiskFilling: boolean },
): Promise<boolean> {
  const { dispensable, needed } = orderForGivingWay(caller.store.view, nodeId);
  if (dispensable[0]) return discard(caller, dispensable[0]);
  // A prune could destroy what a damaged repository still has.
  for (const record of needed) if (!record.is_damaged && (await forgetOlderBackups(caller, record))) return true;
  if (!isDiskFilling || !needed[0]) return false;
  const holder = formatNodeName(caller.store.view, nodeId);
  return discard(
    caller,
    needed[0],
    `its backups were removed, since the disk of ${holder} is nearly full. Make room there, add a node, or give the stack a backup target`,
  );
}

async function discard({ store, clock }: HolderCaller, { id }: HeldRepository, message?: string): Promise<true> {
  await store.update((view) => {
    const record = view.heldRepositories.get(id);
    if (!record || mayBeOnlyCopy(view, record)) return [];
    const status = view.volumes.get(record.volume_id)?.backup_status;
    const skip = status && message !== undefined && buildSkip(status, { cause: 'no_room', message }, clock.now());
    return buildRecordWrites(view, record, toDiscarded(record), skip ? { skip } : {});
  });
  return true;
}

/** Forgets the older half of the backups, those from before an app upgrade last. Returns whether there were any. */
async function forgetOlderBackups(caller: HolderCaller, record: HeldRepository): Promise<boolean> {
  const { view } = caller.store;
  const upgradeSets = view.stackBackups.get(record.stack)?.upgrade_sets.map(({ id }) => id) ?? [];
  const precedesUpgrade = ({ set }: StoredBackup): number => Number(upgradeSets.includes(set?.id ?? ''));
  const backups = await listHeldBackups(caller, record);
  const named = findSubjectStatus(view, record.volume_id)?.last_snapshot;
  const lastGood = backups.findLast(({ suspect }) => !suspect);
  const older = backups
    .filter(
      (backup) =>
        backup !== lastGood && backup !== backups.at(-1) && backup.snapshot !== named && backup.set?.id !== named,
    )
    .sort((a, b) => precedesUpgrade(a) - precedesUpgrade(b));
  const forgotten = older.slice(0, Math.ceil(older.length / 2));
  if (forgotten.length === 0) return false;
  // The sets go first, so that none is listed without its volumes.
  if (parseBackupSetRepositoryId(record.volume_id) === undefined)
    for (const [stack, parts] of Map.groupBy(forgotten, ({ set }) => set?.stack ?? ''))
      await forgetSets(
        caller,
        stack,
        parts.map(({ set }) => set?.id),
      );
  await forget(caller, record, forgotten);
  return true;
}

async function forgetSets(caller: HolderCaller, stack: string, ids: readonly (string | undefined)[]): Promise<void> {
  const { view } = caller.store;
  const lastGood = view.stackBackups.get(stack)?.status.last_snapshot;
  await caller.store.update(() => {
    const record = view.stackBackups.get(stack);
    const upgrade_sets = record?.upgrade_sets.filter(({ id }) => !ids.includes(id)) ?? [];
    if (!record || upgrade_sets.length === record.upgrade_sets.length) return [];
    return [{ action: 'update', kind: 'stack_backup', object: { ...record, upgrade_sets } }];
  });
  for (const record of view.heldRepositories.byVolume(formatBackupSetRepositoryId(stack))) {
    if (!record.is_created || record.is_damaged || !isHolderUp(view, record)) continue;
    const sets = (await listHeldBackups(caller, record)).filter(
      ({ set }) => set && set.id !== lastGood && ids.includes(set.id),
    );
    if (sets.length > 0) await forget(caller, record, sets);
  }
}

async function forget(
  { store: { view }, callNode, signal }: HolderCaller,
  record: HeldRepository,
  backups: readonly StoredBackup[],
): Promise<void> {
  const request = { repository: toHeldRepository(view, record), forget: backups.map(({ snapshot }) => snapshot) };
  await callNode(chooseNodeToReadTarget(view).id, 'backup-prune', request, { signal });
}
