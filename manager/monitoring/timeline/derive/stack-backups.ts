/**
 * Derives entries of the cluster's event history (the timeline) for backups, restores and restore tests of whole
 * stacks. A stack's record has the running `operation`, and the `history` of those that have ended. An entry's `facts`
 * are its details.
 */
import { getStackOperationName } from '../../../../model/stack/operation-text.js';
import type { EntryType } from '../../../../model/timeline/types.js';
import { isDefaultBackup } from '../../../../model/volume/activity.js';
import { isRoutineBackup } from '../../../../model/volume/routine-backups.js';
import { listPastOperations } from '../../../../model/volume/secondary-backups.js';
import type { StackOperation } from '../../../../proto/types.js';
import type { DerivationContext, StoreEventOfKind, TimelineEntryDraft } from './entry-draft.js';
import { backupStopsTasks } from './volumes.js';

export function deriveStackBackupEntries(
  event: StoreEventOfKind<'stack_backup'>,
  { view }: DerivationContext,
): TimelineEntryDraft[] {
  if (event.action === 'remove') return [];
  const { id, operation, history } = event.object;
  const toEntry = (type: EntryType, source: StackOperation): TimelineEntryDraft => {
    const { kind, automatic, author, message, set } = source;
    // A restore test is stored under the name of its temporary copy of the stack. `set`, the backup that is tested,
    // names the real stack.
    const stack = kind === 'test' ? set.stack : id;
    const subject = { kind: 'stack_backup', id: stack, name: stack };
    const facts = { operation: getStackOperationName(source), automatic, message };
    return { type, subject, stack, facts, ...(type === 'stack_backup.started' && { author }) };
  };
  const old = event.action === 'update' ? event.old : undefined;
  const getsEntry = (candidate: StackOperation): boolean =>
    isDefaultBackup(candidate)
      ? candidate.state === 'failed'
      : !isRoutineBackup(candidate, history) ||
        [...view.volumes.values()].some((volume) => volume.stacks.includes(id) && backupStopsTasks(volume));
  const known = new Set(listPastOperations(old).map((past) => past.id));
  const ended = listPastOperations(event.object).filter((past) => !known.has(past.id) && getsEntry(past));
  return [
    ...ended.flatMap((past) => (past.state === 'running' ? [] : toEntry(`stack_backup.${past.state}`, past))),
    ...(operation && operation.id !== old?.operation?.id && getsEntry(operation)
      ? [toEntry('stack_backup.started', operation)]
      : []),
  ];
}
