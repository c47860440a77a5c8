/**
 * The four kinds of entries in the timeline, by which users filter it. Each entry has a finer type, such as
 * "node.down".
 */
import { ENTRY_TYPES } from './sentences.js';
import { getRetentionBudget, type EntryType } from './types.js';

export const ENTRY_KINDS = ['changes', 'nodes', 'tasks', 'alerts'] as const;
export type TimelineEntryKind = (typeof ENTRY_KINDS)[number];

/**
 * Keyed by the entry type, or by its part before the dot. All other types have the kind `changes`. `run` stands for the
 * one-off tasks of `swarm run`.
 */
const KIND_BY_TYPE: ReadonlyMap<string, TimelineEntryKind> = new Map([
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

export const getEntryKind = (type: string): TimelineEntryKind =>
  KIND_BY_TYPE.get(type) ?? KIND_BY_TYPE.get(type.split('.')[0] ?? '') ?? 'changes';

/** The type `gap` (missing entries) may hide entries of any kind, so it belongs to every kind. */
export const listEntryTypes = (kind: TimelineEntryKind): EntryType[] =>
  ENTRY_TYPES.filter((type) => type === 'gap' || getEntryKind(type) === kind);

/**
 * Backups run on a schedule, and share the `volume.*` types with moves and restores. Only `volume.relocated` (the data
 * is now on another node) is never routine.
 */
const ROUTINE_TYPE_PATTERN = /^((managers|stack)_backup\.|volume\.(?!relocated))/;

/**
 * Returns the entry types of users' own changes: those of the kind `changes`, without those that recur automatically,
 * such as backups, certificate renewals and autoscaling.
 *
 * To limit its size, the timeline assigns each type to one of two retention budgets, `changes` (not the same as the
 * kind) or `activity`. This function leaves out the types in the budget `activity`, and those that match
 * `ROUTINE_TYPE_PATTERN`.
 */
export const listUserChangeTypes = (): EntryType[] =>
  listEntryTypes('changes').filter(
    (type) => getRetentionBudget(type) === 'changes' && !ROUTINE_TYPE_PATTERN.test(type),
  );
