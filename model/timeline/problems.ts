/** Which entries remain when a user asks for problems only. */
import { toneOf } from './sentences.js';
import type { EntryType, TimelineEntry } from './types.js';

/** These tell why a problem began, that it is over, or that one may be missing. */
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
