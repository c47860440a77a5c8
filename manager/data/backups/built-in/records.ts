/**
 * Reads and changes the records of held repositories. A repository's "subject" is the volume or the stack whose backups
 * it has, and `volume_id` names either. A subject has at most one current repository on each node. Pure.
 */
import { formatRfc3339, parseTime, type Millis } from '../../../../lib/clock.js';
import { parseBackupSetRepositoryId } from '../../../../model/stack/backup.js';
import { isBuiltIn } from '../../../../model/volume/built-in.js';
import { isSameMessage } from '../../../../proto/objects.js';
import type { BackupStatus, HeldRepository, Volume } from '../../../../proto/types.js';
import { buildVolumeUpdate } from '../../../rules/volumes/operation.js';
import type { StoreChange, StoreView } from '../../../store/types.js';

/** The `volume_id` of a folder that nothing refers to. The record stays until its holder has removed the folder. */
export const NO_SUBJECT = '';

/** The `node_id` of an "absent" repository. No node has its folder, but a host or a disk may bring it back. */
export const NO_HOLDER = '';

/** Whether the repository has backups, on a node of the swarm. */
export const isHeld = ({ is_created, node_id }: HeldRepository): boolean => is_created && node_id !== NO_HOLDER;

/** Returns those to which new backups go. */
export const listCurrentRepositories = (view: StoreView, subject: string): HeldRepository[] =>
  view.heldRepositories.byVolume(subject).filter(({ retired_at }) => retired_at === '');

export const listCurrentHolders = (view: StoreView, subject: string): string[] =>
  listCurrentRepositories(view, subject)
    .map(({ node_id }) => node_id)
    .sort();

export const isHolderUp = (view: StoreView, { node_id }: HeldRepository): boolean =>
  (view.nodes.get(node_id)?.status.state ?? 'down') !== 'down';

/** Returns the record of a repository whose folder is to be removed at once. */
export const toDiscarded = (record: HeldRepository): HeldRepository => ({
  ...record,
  ...{ volume_id: NO_SUBJECT, stack: '', retired_at: '', last_good: null, is_created: false, is_full: false },
});

export const toAbsent = (record: HeldRepository, now: Millis): HeldRepository => ({
  ...toRetired(record, now),
  ...{ node_id: NO_HOLDER, is_full: false },
});

export const toRetired = (record: HeldRepository, now: Millis): HeldRepository => ({
  ...record,
  retired_at: record.retired_at || formatRfc3339(now),
});

/** Returns the writes that say whether backups lack room on the node. */
export const buildFullnessWrites = (view: StoreView, nodeId: string, is_full: boolean): StoreChange[] =>
  view.heldRepositories
    .byNode(nodeId)
    .filter((record) => record.volume_id !== NO_SUBJECT && record.is_full !== is_full)
    .map((record) => ({ action: 'update', kind: 'held_repository', object: { ...record, is_full } }));

/** Returns -Infinity if it has none. */
export const getLastGoodTime = ({ last_good }: HeldRepository): Millis =>
  last_good ? parseTime(last_good.time) : -Infinity;

export function findSubjectStatus(view: StoreView, subject: string): BackupStatus | undefined {
  const stack = parseBackupSetRepositoryId(subject);
  return stack === undefined ? view.volumes.get(subject)?.backup_status : view.stackBackups.get(stack)?.status;
}

/** Whether the subject's last good backup is in this repository. */
export function hasLastGoodBackup(view: StoreView, { id, volume_id, node_id }: HeldRepository): boolean {
  const status = findSubjectStatus(view, volume_id);
  if (!status?.holder_ids.includes(node_id)) return false;
  const onNode = view.heldRepositories
    .byVolume(volume_id)
    .filter((each) => each.node_id === node_id && each.is_created);
  // A backup that no record remembers yet has just been stored.
  const named =
    onNode.find(({ last_good }) => last_good?.snapshot === status.last_snapshot) ??
    onNode.find(({ retired_at }) => retired_at === '') ??
    onNode.find(({ is_damaged }) => !is_damaged) ??
    onNode[0];
  return named?.id === id;
}

/**
 * Returns the writes that give a subject these records, and no others. Its status follows in the same transaction, so
 * that it never names a backup that is gone. `patch` changes that status further.
 */
export function buildSubjectWrites(
  view: StoreView,
  subject: string,
  next: readonly HeldRepository[],
  patch: Partial<BackupStatus> = {},
): StoreChange[] {
  const status = findSubjectStatus(view, subject);
  const records = next.map((record) => {
    const stored = view.heldRepositories.get(record.id);
    const isNamed = status && stored && record.volume_id === subject && hasLastGoodBackup(view, stored);
    return isNamed ? withLastGood(record, status) : record;
  });
  const writes = records.flatMap((object): StoreChange[] => {
    const stored = view.heldRepositories.get(object.id);
    return isSameMessage(stored, object)
      ? []
      : [{ action: stored ? 'update' : 'create', kind: 'held_repository', object }];
  });
  const removals = view.heldRepositories
    .byVolume(subject)
    .filter(({ id }) => !records.some((record) => record.id === id))
    .map((object): StoreChange => ({ action: 'remove', kind: 'held_repository', object }));
  const own = records.filter(({ volume_id, node_id }) => volume_id === subject && node_id !== NO_HOLDER);
  const statusWrites = status
    ? buildStatusWrites(view, subject, { ...withBestCopy(view, subject, status, own), ...patch })
    : [];
  return [...writes, ...removals, ...statusWrites];
}

/** Like `buildSubjectWrites`, for a change of one record. */
export function buildRecordWrites(
  view: StoreView,
  old: HeldRepository,
  next: HeldRepository,
  patch?: Partial<BackupStatus>,
): StoreChange[] {
  const records = view.heldRepositories.byVolume(old.volume_id).map((each) => (each.id === old.id ? next : each));
  return buildSubjectWrites(view, old.volume_id, records, patch);
}

/** Returns the writes that record a good backup in this repository, unless the records know it or a later one. */
export function buildLaterBackupWrites(
  view: StoreView,
  record: HeldRepository,
  backup: NonNullable<HeldRepository['last_good']>,
): StoreChange[] {
  const { volume_id: subject, node_id } = record;
  const { time, snapshot, bytes } = backup;
  if (parseTime(time) <= getLastGoodTime(record) || snapshot === record.last_good?.snapshot) return [];
  const next = { ...record, is_created: true, last_good: backup };
  const status = findSubjectStatus(view, subject);
  if (!status || parseTime(status.last_good_at) >= parseTime(time)) return buildRecordWrites(view, record, next);
  const volume = view.volumes.get(subject);
  const isCurrentData = !volume || !wasReplacedSince(volume, time);
  return buildRecordWrites(view, record, next, {
    ...{ holder_ids: [node_id], last_good_at: time, last_snapshot: snapshot, last_bytes: bytes, content_id: '' },
    ...(isCurrentData && { restored: null, has_other_data: false }),
  });
}

function buildStatusWrites(view: StoreView, subject: string, status: BackupStatus): StoreChange[] {
  if (isSameMessage(status, findSubjectStatus(view, subject))) return [];
  const [volume, record] = [
    view.volumes.get(subject),
    view.stackBackups.get(parseBackupSetRepositoryId(subject) ?? ''),
  ];
  if (volume) return [buildVolumeUpdate({ ...volume, backup_status: status })];
  return record ? [{ action: 'update', kind: 'stack_backup', object: { ...record, status } }] : [];
}

/** A record remembers its last good backup, for the time when the status names a later one on another node. */
function withLastGood(record: HeldRepository, status: BackupStatus): HeldRepository {
  const { last_good_at: time, last_snapshot: snapshot, last_bytes: bytes } = status;
  return snapshot === '' ? record : { ...record, last_good: { time, snapshot, bytes } };
}

/** Lets the status name the latest backup that can be read, or else the latest whose holder may return. */
function withBestCopy(
  view: StoreView,
  subject: string,
  status: BackupStatus,
  records: readonly HeldRepository[],
): BackupStatus {
  const good = records.filter(({ last_good }) => last_good);
  const hasReturned = ({ id, node_id }: HeldRepository): boolean =>
    !view.heldRepositories.byVolume(subject).some((stored) => stored.id === id && stored.node_id === node_id);
  if (status.holder_ids.length === 0 && (status.last_good_at !== '' || !good.some(hasReturned))) return status;
  const isNamed = ({ node_id }: HeldRepository): boolean => status.holder_ids.includes(node_id);
  const reachable = good.filter((record) => isHolderUp(view, record));
  const best = (reachable.length > 0 ? reachable : good).toSorted(
    (a, b) => getLastGoodTime(b) - getLastGoodTime(a) || Number(isNamed(b)) - Number(isNamed(a)),
  )[0]?.last_good;
  if (!best)
    return {
      ...status,
      ...{ holder_ids: [], last_good_at: '', last_snapshot: '', last_bytes: 0, content_id: '' },
      ...{ suspect: null, damage: '', restored: isBuiltIn(status.restored) ? null : status.restored },
    };
  const holders = good.filter(({ last_good }) => isSameMessage(last_good, best));
  const holder_ids = holders.map(({ node_id }) => node_id).sort();
  if (holders.some(isNamed) && [best.snapshot, ''].includes(status.last_snapshot)) return { ...status, holder_ids };
  const volume = view.volumes.get(subject);
  return {
    ...status,
    ...{ holder_ids, last_good_at: best.time, last_snapshot: best.snapshot, last_bytes: best.bytes, content_id: '' },
    ...(volume && !status.restored && { has_other_data: wasReplacedSince(volume, best.time) }),
  };
}

const wasReplacedSince = ({ replacement, history }: Volume, time: string): boolean =>
  [replacement?.at, history.findLast(({ kind, state }) => kind === 'restore' && state === 'succeeded')?.ended_at].some(
    (at) => at !== undefined && parseTime(at) > parseTime(time),
  );
