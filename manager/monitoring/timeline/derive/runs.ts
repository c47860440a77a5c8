/**
 * Derives entries of the cluster's event history (the timeline) for the one-off tasks of `swarm run`. Such a task is
 * created with the desired state `ready`, and is then set to `running`. A task that never starts has run nothing, and
 * gets no entry.
 */
import { shellQuote } from '../../../../lib/shell-quote.js';
import { isAtLeast, isTerminal } from '../../../../model/task/state.js';
import {
  getTaskSubjectFields,
  type DerivationContext,
  type StoreEventOfKind,
  type TimelineEntryDraft,
} from './entry-draft.js';

export function deriveRunEntries(event: StoreEventOfKind<'task'>, { view }: DerivationContext): TimelineEntryDraft[] {
  if (event.action !== 'update') return [];
  const { old, object: task } = event;
  if (old.desired_state === 'ready' && task.desired_state === 'running') {
    const { command, args } = task.spec.container_spec;
    const words = [...command.filter(Boolean), ...args].map(shellQuote);
    return [{ ...getTaskSubjectFields(view, task), type: 'run.started', facts: { command: words.join(' ') } }];
  }
  const { state, container_status: container } = task.status;
  if (!isTerminal(state) || isTerminal(old.status.state)) return [];
  if (!isAtLeast(old.status.state, 'starting') && old.desired_state !== 'running') return [];
  const facts = { exit_code: container?.exit_code, reason: task.run?.end_reason };
  return [{ ...getTaskSubjectFields(view, task), type: 'run.ended', facts }];
}
