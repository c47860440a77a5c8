/** Timeline entries for backups, restores and restore tests of whole stacks. */
import type { EntryType } from '../../../../model/timeline/types.js';
import type { StackOperation } from '../../../../proto/types.js';
import type { EventOf, Told } from './told.js';

export function ofStackBackup(event: EventOf<'stack_backup'>): Told[] {
  if (event.action === 'remove') return [];
  const { id, operation, history } = event.object;
  const tell = (type: EntryType, { kind, automatic, author, message, set }: StackOperation): Told => {
    // A restore test is stored under the name of its temporary copy of the stack.
    const stack = kind === 'test' ? set.stack : id;
    const subject = { kind: 'stack_backup', id: stack, name: stack };
    const facts = { operation: kind, automatic, message };
    return { type, subject, stack, facts, ...(type === 'stack_backup.started' && { author }) };
  };
  const old = event.action === 'update' ? event.old : undefined;
  const ended = history.filter((one) => !old?.history.some((known) => known.id === one.id));
  return [
    ...ended.flatMap((one) => (one.state === 'running' ? [] : tell(`stack_backup.${one.state}`, one))),
    ...(operation && operation.id !== old?.operation?.id ? [tell('stack_backup.started', operation)] : []),
  ];
}
