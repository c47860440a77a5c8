/**
 * Types and helpers for the functions that derive entries of the cluster's event history (the timeline) from store
 * events.
 */
import { STACK_LABEL } from '../../../../model/labels.js';
import { formatTaskName } from '../../../../model/task/name.js';
import type { TimelineNote } from '../../../../model/timeline/types.js';
import type { SettingDifference } from '../../../../model/words/differences.js';
import type { Task } from '../../../../proto/types.js';
import { getNodeDisplayName } from '../../../rules/objects/levels.js';
import type { StoreEvent, StoreView } from '../../../store/types.js';
import type { StoreKind } from '../../../store/kinds.js';

/**
 * A timeline entry before it gets its key and time. `facts` are its details, and `differences` the settings that
 * changed. Facts that are empty, zero or false are left out of the stored entry.
 */
export interface TimelineEntryDraft extends Omit<TimelineNote, 'facts' | 'differences'> {
  facts?: Readonly<Record<string, string | number | boolean | undefined>>;
  differences?: readonly SettingDifference[];
}

/** The whole commit, and the store right after it. */
export interface DerivationContext {
  events: readonly StoreEvent[];
  view: StoreView;
}

export type StoreEventOfKind<K extends StoreKind> = Extract<StoreEvent, { kind: K }>;

/** Returns the node's name, or its id if the node is gone. */
export function getNodeNameOrId(view: StoreView, id: string): string {
  const node = view.nodes.get(id);
  return node ? getNodeDisplayName(node) : id;
}

export const getTaskSubjectFields = (
  view: StoreView,
  task: Task,
): Pick<TimelineNote, 'subject' | 'service' | 'stack' | 'node'> => ({
  subject: { kind: 'task', id: task.id, name: formatTaskName(task) },
  service: task.service_name,
  stack: task.service_labels[STACK_LABEL] ?? '',
  node: getNodeNameOrId(view, task.node_id),
});
