/** Decides which changes of tasks in the cluster store must be sent to which node's agent. */
import { isAtLeast } from '../../../model/task/state.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { Task } from '../../../proto/types.js';
import type { StoreEvent } from '../../store/types.js';

/** What one event changes in one node's set of tasks. */
export type AssignmentChange = { nodeId: string } & ({ update: Task } | { remove: string });

/** Whether the node must know the task: from the time it may run there until the task is no longer stored. */
export const isAssigned = (task: Task): boolean => task.node_id !== '' && isAtLeast(task.status.state, 'assigned');

/**
 * Returns the changes that agents must receive after an event. A change of the status alone is not sent: it came from
 * the agent, and what managers write into a status is only for display.
 */
export function listAssignmentChanges(event: StoreEvent): AssignmentChange[] {
  if (event.kind !== 'task') return [];
  const task = event.object;
  if (event.action === 'remove') return isAssigned(task) ? [{ nodeId: task.node_id, remove: task.id }] : [];
  const old = event.action === 'update' && isAssigned(event.old) ? event.old : undefined;
  const changes: AssignmentChange[] = [];
  if (old && (old.node_id !== task.node_id || !isAssigned(task))) {
    changes.push({ nodeId: old.node_id, remove: task.id });
  }
  const hasChanged =
    !old || old.node_id !== task.node_id || !isSameMessage(withoutManagerFields(old), withoutManagerFields(task));
  if (isAssigned(task) && hasChanged) changes.push({ nodeId: task.node_id, update: task });
  return changes;
}

/** Returns the task without the fields that only managers read. */
function withoutManagerFields(task: Task): object {
  return {
    ...task,
    status: null,
    version: null,
    updated_at: '',
    running_since: '',
    not_ready_since: '',
    oom_killed_at: '',
    move_failure: '',
    relocation: null,
    awaited_member: null,
    draining: null,
  };
}
