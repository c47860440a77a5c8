/** Selects the timeline entries to show when a user asks for problems only. */
import { toneOf } from './sentences.js';
import type { EntryType, TimelineEntry } from './types.js';

/** These entries show why a problem began, that it is over, or that the entry of a problem may be missing. */
const COMPANIONS: ReadonlySet<string> = new Set<EntryType>([
  'task.last_lines',
  'node.back',
  'manager.reachable',
  'incident.closed',
  'gap',
]);

export const isOfProblem = (entry: TimelineEntry): boolean =>
  toneOf(entry) === 'bad' ||
  COMPANIONS.has(entry.type) ||
  (entry.type.startsWith('deploy.') && entry.facts['automatic'] !== undefined);
