/** Selects the entries of the timeline to show when a user asks for problems only. */
import { getEntryTone } from './sentences.js';
import type { EntryType, TimelineEntry } from './types.js';

/** These entries show why a problem began, that it is over, or that the entry of a problem may be missing. */
const CONTEXT_TYPES: ReadonlySet<string> = new Set<EntryType>([
  'task.last_lines',
  'node.back',
  'manager.reachable',
  'incident.closed',
  'gap',
]);

/**
 * The tone `bad` marks entries in which something went wrong. A deploy entry with the detail `automatic` belongs to an
 * automatic rollback.
 */
export const isProblemEntry = (entry: TimelineEntry): boolean =>
  getEntryTone(entry) === 'bad' ||
  CONTEXT_TYPES.has(entry.type) ||
  (entry.type.startsWith('deploy.') && entry.facts['automatic'] !== undefined);
