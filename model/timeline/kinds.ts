/** The four kinds of entries, which users filter by. */
import { ENTRY_TYPES } from './sentences.js';
import { budgetOf, type EntryType } from './types.js';

export const KINDS = ['changes', 'nodes', 'tasks', 'alerts'] as const;
export type Kind = (typeof KINDS)[number];

/** By the type, or by its part before the dot. All others are changes. */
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

/** A gap may hide entries of any kind, so it belongs to all. */
export const typesOf = (kind: Kind): EntryType[] =>
  ENTRY_TYPES.filter((type) => type === 'gap' || kindOf(type) === kind);

/** Backups come by a schedule, and have these types in common with moves and restores. */
const ROUTINE = /^((managers|stack)_backup\.|volume\.(?!relocated))/;

/** The changes without what comes again and again by itself, such as backups, certificates and autoscaling. */
export const editTypes = (): EntryType[] =>
  typesOf('changes').filter((type) => budgetOf(type) === 'changes' && !ROUTINE.test(type));
