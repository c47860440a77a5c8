/** Gives unknown folders back to their subjects. Restored managers lack the records that came after their backup. */
import { formatRfc3339, HOUR, parseTime, type Millis } from '../../../../lib/clock.js';
import { SwarmError } from '../../../../lib/errors.js';
import { STACK_LABEL } from '../../../../model/labels.js';
import { formatBackupSetRepositoryId, parseBackupSetRepositoryId } from '../../../../model/stack/backup.js';
import type { StoredBackup } from '../../../../model/volume/calls/backup.js';
import { isUnknownRepository } from '../../../../model/volume/held.js';
import type { HeldRepository } from '../../../../proto/types.js';
import { formatNodeName } from '../../../rules/volumes/find.js';
import type { StoreView } from '../../../store/types.js';
import { listHeldBackups, type HolderCaller } from './list.js';
import { buildSubjectWrites } from './records.js';
import { computeSubjectSuffix, getSubjectSuffix, planBackupKey } from './target.js';

const NAMING_TIME: Millis = HOUR;

/** A folder counts only once its password has opened it, since a holder can give a folder any name. */
export async function identifyFolders(caller: HolderCaller, nodeId: string): Promise<void> {
  const { store, clock, signal } = caller;
  const unknown = store.view.heldRepositories.byNode(nodeId).filter(isUnknownRepository);
  if (unknown.length === 0) return;
  const subjects = new Map(listSubjects(store.view).map((each) => [computeSubjectSuffix(store.view, each), each]));
  for (const folder of unknown) {
    const subject = subjects.get(getSubjectSuffix(folder.id));
    // Any other folder is opened only to learn its stack. That of another swarm never opens.
    const isNew = clock.now() < parseTime(folder.created_at) + NAMING_TIME;
    if (subject === undefined && (folder.stack !== '' || !isNew)) continue;
    const backups = await listHeldBackups(caller, { ...folder, volume_id: subject ?? folder.id }).catch(
      (error: unknown) => {
        // It stays unknown until the next measurement.
        if (signal.aborted || !(error instanceof SwarmError)) throw error;
        return [];
      },
    );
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
  const last = backups.findLast(({ suspect, set }) => !suspect && !set?.['missing']);
  // The status of a stack names a set by its id, and has the time and the size of its volumes.
  const tags = last?.kind === 'set' ? last.set : undefined;
  return {
    ...record,
    volume_id: subject,
    stack:
      parseBackupSetRepositoryId(subject) ?? backups.at(-1)?.set?.stack ?? view.volumes.get(subject)?.creator ?? '',
    is_created: true,
    last_good: last
      ? {
          time: tags?.['time'] ?? last.time,
          snapshot: tags?.id ?? last.snapshot,
          bytes: Number(tags?.['bytes'] ?? last.bytes),
        }
      : null,
  };
}
