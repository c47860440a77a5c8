/** The four kinds of timeline entries, by which users filter the timeline. */
import { ENTRY_TYPES } from './sentences.js';
import { budgetOf, type EntryType } from './types.js';

export const KINDS = ['changes', 'nodes', 'tasks', 'alerts'] as const;
export type Kind = (typeof KINDS)[number];

/** Keyed by the entry type, or by its part before the dot. All other types have the kind `changes`. */
const OTHERS: ReadonlyMap<string, Kind> = new Map([
  ['node', 'nodes'],
  ['manager', 'nodes'],
  ['leader', 'nodes'],
  ['cluster.outage', 'nodes'],
  ['task', 'tasks'],
  ['job', 'tasks'],
  ['run', 'tasks'],
  ['incident', 'alerts'],
  ['silence', 'alerts'],
  ['alert', 'alerts'],
  ['alert_channel', 'alerts'],
]);

export const kindOf = (type: string): Kind => OTHERS.get(type) ?? OTHERS.get(type.split('.')[0] ?? '') ?? 'changes';

/** The type `gap` (missing entries) may hide entries of any kind, so it belongs to every kind. */
export const typesOf = (kind: Kind): EntryType[] =>
  ENTRY_TYPES.filter((type) => type === 'gap' || kindOf(type) === kind);

/** Backups run on a schedule, and share these types with moves and restores. */
const ROUTINE = /^((managers|stack)_backup\.|volume\.(?!relocated))/;

/**
 * Returns the types of changes, without those that recur automatically, such as backups, certificates and autoscaling.
 */
export const editTypes = (): EntryType[] =>
  typesOf('changes').filter((type) => budgetOf(type) === 'changes' && !ROUTINE.test(type));
