/** Types and helpers for the functions that derive timeline entries from store events. */
import { STACK_LABEL } from '../../../../model/labels.js';
import { taskName } from '../../../../model/task/name.js';
import type { Note } from '../../../../model/timeline/types.js';
import type { Difference } from '../../../../model/words/differences.js';
import type { Task } from '../../../../proto/types.js';
import { nameOf } from '../../../rules/objects/levels.js';
import type { Kind, StoreEvent, StoreView } from '../../../store/types.js';

/**
 * A timeline entry before it gets its key and time. Facts that are empty, zero or false are left out of the stored
 * entry.
 */
export interface Told extends Omit<Note, 'facts' | 'differences'> {
  facts?: Readonly<Record<string, string | number | boolean | undefined>>;
  differences?: readonly Difference[];
}

/** The whole commit, and the store right after it. */
export interface Context {
  events: readonly StoreEvent[];
  view: StoreView;
}

export type EventOf<K extends Kind> = Extract<StoreEvent, { kind: K }>;

/** Returns the node's name, or its id if the node is gone. */
export function nodeNamed(view: StoreView, id: string): string {
  const node = view.nodes.get(id);
  return node ? nameOf(node) : id;
}

export const aboutTask = (view: StoreView, task: Task): Pick<Note, 'subject' | 'service' | 'stack' | 'node'> => ({
  subject: { kind: 'task', id: task.id, name: taskName(task) },
  service: task.service_name,
  stack: task.service_labels[STACK_LABEL] ?? '',
  node: nodeNamed(view, task.node_id),
});
