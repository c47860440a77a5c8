/** Helpers for the entries of the timeline, the cluster's event history. */
import { limits } from '../../../lib/limits.js';
import type { TimelineEntry } from '../../../model/timeline/types.js';
import type { TimelineEntryInput } from '../../../proto/gen/swarm/v1/TimelineEntry.js';
import { getCodec } from '../../../proto/messages.js';

const entryCodec = getCodec<TimelineEntryInput, TimelineEntry>('TimelineEntry');

/** Returns the entry with every field present, as if it had been read from the disk. */
export const makeTimelineEntry = (input: TimelineEntryInput): TimelineEntry => entryCodec.canonical(input);

/** Splits entries so that each part fits into a message. */
export function* splitIntoChunks(entries: readonly TimelineEntry[]): Generator<TimelineEntry[]> {
  let chunk: TimelineEntry[] = [];
  let bytes = 0;
  for (const entry of entries) {
    chunk.push(entry);
    bytes += entryCodec.encode(entry).length;
    if (bytes < limits.timeline_page_bytes) continue;
    yield chunk;
    [chunk, bytes] = [[], 0];
  }
  if (chunk.length > 0) yield chunk;
}
