/**
 * Tells restored managers what came after their backup. It gives unknown folders back to their subjects, and lets the
 * records of known ones name their last backups.
 */
import { formatRfc3339, HOUR, parseTime, type Millis } from '../../../../lib/clock.js';
import { SwarmError } from '../../../../lib/errors.js';
import { STACK_LABEL } from '../../../../model/labels.js';
import { formatBackupSetRepositoryId, parseBackupSetRepositoryId } from '../../../../model/stack/backup.js';
import type { StoredBackup } from '../../../../model/volume/calls/backup.js';
import { isUnknownRepository } from '../../../../model/volume/held.js';
import type { HeldRepository } from '../../../../proto/types.js';
import { formatNodeName } from '../../../rules/volumes/find.js';
import type { StoreChange, StoreView } from '../../../store/types.js';
import { listHeldBackups, type HolderCaller } from './list.js';
import { buildLaterBackupWrites, buildSubjectWrites, getLastGoodTime, NO_SUBJECT } from './records.js';
import { computeSubjectSuffix, getSubjectSuffix, planBackupKey } from './target.js';

const NAMING_TIME: Millis = HOUR;

/** A folder counts only once its password has opened it, since a holder can give a folder any name. */
export async function identifyFolders(caller: HolderCaller, nodeId: string): Promise<void> {
  const { store, clock } = caller;
  const unknown = store.view.heldRepositories.byNode(nodeId).filter(isUnknownRepository);
  if (unknown.length === 0) return;
  const subjects = new Map(listSubjects(store.view).map((each) => [computeSubjectSuffix(store.view, each), each]));
  for (const folder of unknown) {
    const subject = subjects.get(getSubjectSuffix(folder.id));
    // Any other folder is opened only to learn its stack. That of another swarm never opens.
    const isNew = clock.now() < parseTime(folder.created_at) + NAMING_TIME;
    if (subject === undefined && (folder.stack !== '' || !isNew)) continue;
    const backups = await tryListBackups(caller, { ...folder, volume_id: subject ?? folder.id });
    if (backups.length === 0) continue;
    await store.update((view) => {
      const record = view.heldRepositories.get(folder.id);
      if (!record || !isUnknownRepository(record)) return [];
      if (subject === undefined || hasOtherData(view, subject, backups)) {
        const stack = backups.findLast(({ set }) => set)?.set?.stack ?? '';
        return stack === record.stack
          ? []
          : [{ action: 'update', kind: 'held_repository', object: { ...record, stack } }];
      }
      const identified = { ...withBackups(view, record, subject, backups), retired_at: formatRfc3339(clock.now()) };
      const records = [...view.heldRepositories.byVolume(subject), identified];
      return [...planBackupKey(view), ...buildSubjectWrites(view, subject, records)];
    });
  }
}

/** Reads each repository whose record may be outdated, unless its id is in `readIds`, and adds it there. */
export async function findLaterBackups(caller: HolderCaller, nodeId: string, readIds: Set<string>): Promise<void> {
  const { store } = caller;
  const recoveredAt = parseTime(store.view.cluster()?.recovered_at ?? '');
  const mayBeOutdated = (record: HeldRepository): boolean =>
    record.volume_id !== NO_SUBJECT && record.bytes > 0 && getLastGoodTime(record) < recoveredAt;
  for (const folder of store.view.heldRepositories.byNode(nodeId).filter(mayBeOutdated)) {
    const backups = readIds.has(folder.id) ? [] : await tryListBackups(caller, folder);
    if (backups.length === 0) continue;
    await store.update((view) => {
      const record = view.heldRepositories.get(folder.id);
      if (record?.node_id !== nodeId || !mayBeOutdated(record)) return [];
      // The procedure of a backup since the recovery records its own result.
      const last = findLastGood(backups.filter(({ time }) => parseTime(time) < recoveredAt));
      return last ? buildLaterBackupWrites(view, record, last) : [];
    });
    readIds.add(folder.id);
  }
}

/** Records that the managers know what the node holds, so that advice may say that a volume has no backup. */
export function planSearchEnd(view: StoreView, nodeId: string): StoreChange[] {
  const cluster = view.cluster();
  if (!cluster?.unsearched_nodes.includes(nodeId)) return [];
  const unsearched_nodes = cluster.unsearched_nodes.filter((id) => id !== nodeId && view.nodes.get(id));
  return [{ action: 'update', kind: 'cluster', object: { ...cluster, unsearched_nodes } }];
}

/** Returns none after a failure, since the next measurement tries again. */
const tryListBackups = (caller: HolderCaller, record: HeldRepository): Promise<StoredBackup[]> =>
  listHeldBackups(caller, record).catch((error: unknown) => {
    if (caller.signal.aborted || !(error instanceof SwarmError)) throw error;
    return [];
  });

/** Whether the subject is a later volume of the same name, as after a deploy that has begun without the lost data. */
function hasOtherData(view: StoreView, subject: string, backups: readonly StoredBackup[]): boolean {
  const [volume, last] = [view.volumes.get(subject), backups.at(-1)];
  if (!volume || !last) return false;
  const isEarlier = (object?: { created_at: string }): boolean =>
    object !== undefined && parseTime(object.created_at) <= parseTime(last.time);
  const isOnSameNode = formatNodeName(view, volume.node_id) === last.node && isEarlier(view.nodes.get(volume.node_id));
  const isRestored = volume.history.some(
    ({ kind, state, backup }) =>
      kind === 'restore' && state === 'succeeded' && backups.some(({ snapshot }) => snapshot === backup?.snapshot),
  );
  return !isEarlier(volume) && !isOnSameNode && !isRestored;
}

function listSubjects(view: StoreView): string[] {
  const volumes = [...view.volumes.values()];
  const stacks = new Set([
    ...[...view.services.values()].flatMap(({ spec }) => spec.labels[STACK_LABEL] ?? []),
    ...volumes.map(({ creator }) => creator).filter(Boolean),
  ]);
  return [...volumes.map(({ id }) => id), ...[...stacks].map((stack) => formatBackupSetRepositoryId(stack))];
}

function withBackups(
  view: StoreView,
  record: HeldRepository,
  subject: string,
  backups: readonly StoredBackup[],
): HeldRepository {
  return {
    ...record,
    volume_id: subject,
    stack:
      parseBackupSetRepositoryId(subject) ?? backups.at(-1)?.set?.stack ?? view.volumes.get(subject)?.creator ?? '',
    is_created: true,
    last_good: findLastGood(backups),
  };
}

function findLastGood(backups: readonly StoredBackup[]): HeldRepository['last_good'] {
  const last = backups.findLast(({ suspect, set }) => !suspect && !set?.['missing']);
  if (!last) return null;
  // The status of a stack names a set by its id, and has the time and the size of its volumes.
  const tags = last.kind === 'set' ? last.set : undefined;
  return {
    time: tags?.['time'] ?? last.time,
    snapshot: tags?.id ?? last.snapshot,
    bytes: Number(tags?.['bytes'] ?? last.bytes),
  };
}
