/** Folds equal entries of one minute into the first of them. Pure, so every manager shows the same. */
import type { TimelineEntry } from '../../model/timeline/types.js';

const FOLDED: ReadonlySet<string> = new Set(['task.failed', 'task.killed', 'job.completed']);

export const minuteOf = ({ time }: TimelineEntry): string => time.slice(0, '2026-01-01T00:00'.length);

/** `entries`: those of one minute, in order. A folded entry names a node only if all of its tasks were there. */
export function fold(entries: readonly TimelineEntry[]): TimelineEntry[] {
  const folded = new Map<string, TimelineEntry>();
  for (const entry of entries) {
    const { key, type, service, node, facts, time } = entry;
    const kind = FOLDED.has(type) ? JSON.stringify([type, service, Object.entries(facts).sort()]) : key;
    const first = folded.get(kind);
    if (!first) folded.set(kind, entry);
    else
      folded.set(kind, {
        ...first,
        node: first.node === node ? node : '',
        repeats: first.repeats + 1,
        last_time: time,
      });
  }
  return [...folded.values()];
}
