/**
 * Frees room on a holder, one step at a time, so that no more backups go than must. It never takes a last good backup.
 * Only the holder does that, when its disk is almost full.
 */
import { parseTime } from '../../../../lib/clock.js';
import { formatBackupSetRepositoryId } from '../../../../model/stack/backup.js';
import { listPins } from '../../../../model/stack/pinned-sets.js';
import type { StoredBackup } from '../../../../model/volume/calls/backup.js';
import type { MeasuredRepository } from '../../../../model/volume/calls/holder.js';
import type { HeldRepository } from '../../../../proto/types.js';
import { chooseNodeToReadTarget } from '../nodes.js';
import { listHeldBackups, type HolderCaller } from './list.js';
import { buildRecordWrites, findSubjectStatus, isHolderUp, toDiscarded } from './records.js';
import { toHeldRepository } from './target.js';
import { chooseThinned, type RestorePoint } from './thinning.js';
import { mayBeOnlyCopy, orderForGivingWay } from './upkeep.js';

interface Shortage {
  nodeId: string;
  repositories: readonly MeasuredRepository[];
  /** Other data needs the room. Otherwise a new backup does. */
  isDiskFilling: boolean;
}

/** Returns false if nothing is left that may go, and would help. */
export async function giveWay(
  caller: HolderCaller,
  { nodeId, repositories, isDiskFilling }: Shortage,
): Promise<boolean> {
  const { view } = caller.store;
  const helps = ({ id }: HeldRepository): boolean => repositories.some((each) => each.id === id && !each.isNegligible);
  const { dispensable, needed } = orderForGivingWay(view, nodeId);
  const now = caller.clock.now();
  const retired = dispensable.filter(helps);
  // The others may have a pinned set, such as the last one of a removed stack.
  const unpinned = retired.find(({ stack }) => listPins(view.stackBackups.get(stack), now).length === 0);
  if (unpinned) return discard(caller, unpinned);

  // A prune could destroy what a damaged repository still has.
  const thinnable = needed.filter((record) => helps(record) && !record.is_damaged);
  const stacks = [];
  for (const [stack, records] of Map.groupBy(thinnable, (record) => record.stack))
    stacks.push({ stack, records, points: await listRestorePoints(caller, stack, records) });
  let hasFreed = false;
  for (const { stack, points } of stacks)
    hasFreed = (await forgetPoints(caller, stack, chooseThinned(points, { now, mayTakeAll: false }))) || hasFreed;
  if (hasFreed) return true;
  if (retired[0]) return discard(caller, retired[0]);

  // A stack gives up its most valuable history for the disk or for its own next backup, but not for another stack's.
  const isSkipped = ({ volume_id }: HeldRepository): boolean =>
    findSubjectStatus(view, volume_id)?.skip?.cause === 'no_room';
  for (const { stack, points } of stacks.filter(({ records }) => isDiskFilling || records.some(isSkipped)))
    if (await forgetPoints(caller, stack, chooseThinned(points, { now, mayTakeAll: true }))) return true;
  return false;
}

async function discard({ store }: HolderCaller, { id }: HeldRepository): Promise<true> {
  await store.update((view) => {
    const record = view.heldRepositories.get(id);
    return !record || mayBeOnlyCopy(view, record) ? [] : buildRecordWrites(view, record, toDiscarded(record));
  });
  return true;
}

interface HeldPoint extends RestorePoint {
  /** The id of its set, or "". */
  set: string;
  parts: { record: HeldRepository; backup: StoredBackup; isLast: boolean }[];
}

/** The backups of one set go together, since it cannot be restored without any of them. */
async function listRestorePoints(
  caller: HolderCaller,
  stack: string,
  records: readonly HeldRepository[],
): Promise<HeldPoint[]> {
  const { view } = caller.store;
  const parts: HeldPoint['parts'] = [];
  for (const record of records) {
    const backups = await listHeldBackups(caller, record);
    const named = findSubjectStatus(view, record.volume_id)?.last_snapshot;
    const last = [backups.at(-1), backups.findLast(({ suspect }) => !suspect)];
    for (const backup of backups)
      parts.push({
        record,
        backup,
        isLast: last.includes(backup) || [backup.snapshot, backup.set?.id].includes(named),
      });
  }
  const stackRecord = view.stackBackups.get(stack);
  const pinned = listPins(stackRecord, caller.clock.now()).map(({ set }) => set);
  return [...Map.groupBy(parts, ({ backup }) => backup.set?.id ?? backup.snapshot)].map(([id, group]) => {
    const isLast = id === stackRecord?.status.last_snapshot || group.some((part) => part.isLast);
    return {
      set: group[0]?.backup.set?.id ?? '',
      time: Math.min(...group.map(({ backup }) => parseTime(backup.time))),
      standing: isLast ? 'last' : pinned.includes(id) ? 'pinned' : 'ordinary',
      parts: group,
    };
  });
}

/** Returns whether there were any. */
async function forgetPoints(caller: HolderCaller, stack: string, points: readonly HeldPoint[]): Promise<boolean> {
  if (points.length === 0) return false;
  // The sets go first, so that none is listed without its volumes.
  await forgetSets(
    caller,
    stack,
    points.map(({ set }) => set),
  );
  for (const [record, parts] of Map.groupBy(
    points.flatMap((point) => point.parts),
    (part) => part.record,
  ))
    await forget(
      caller,
      record,
      parts.map(({ backup }) => backup),
    );
  return true;
}

async function forgetSets(caller: HolderCaller, stack: string, ids: readonly string[]): Promise<void> {
  const { view } = caller.store;
  await caller.store.update(() => {
    const record = view.stackBackups.get(stack);
    const upgrade_sets = record?.upgrade_sets.filter(({ id }) => !ids.includes(id)) ?? [];
    if (!record || upgrade_sets.length === record.upgrade_sets.length) return [];
    return [{ action: 'update', kind: 'stack_backup', object: { ...record, upgrade_sets } }];
  });
  for (const record of view.heldRepositories.byVolume(formatBackupSetRepositoryId(stack))) {
    if (!record.is_created || record.is_damaged || !isHolderUp(view, record)) continue;
    const sets = (await listHeldBackups(caller, record)).filter(({ set }) => set && ids.includes(set.id));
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
