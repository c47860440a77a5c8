/**
 * A page is a sequence of entries of the timeline that is compressed and encrypted as one database record. Neighbouring
 * entries are similar, and encrypted data does not compress, so a record for each entry would take several times the
 * space.
 */
import { must } from '../../../lib/assert.js';
import { parseTime } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import type { TimelineEntry } from '../../../model/timeline/types.js';
import type { TimelinePage } from '../../../proto/gen/swarm/v1/TimelinePage.js';
import type { TimelinePageHead } from '../../../proto/gen/swarm/v1/TimelinePageHead.js';
import { getCodec } from '../../../proto/messages.js';
import { getPositionAfterKey } from './keys.js';

export type PageHeader = TimelinePageHead;

/** `content`: an encoded TimelinePage. */
export interface EncodedTimelinePage {
  head: PageHeader;
  content: Buffer;
}

/** Entries expire a whole page at a time, so one page covers at most this much time. */
const PAGE_SPAN_MAX_MS = 24 * 3_600_000;

const pageCodec = getCodec<TimelinePage, TimelinePage>('TimelinePage');

export const decodePageEntries = (content: Buffer): TimelineEntry[] => pageCodec.decode(content).entries;

export const hasPageRoom = ({ content_bytes, earliest }: PageHeader, { time }: TimelineEntry): boolean =>
  content_bytes < limits.timeline_page_bytes && parseTime(time) - parseTime(earliest) < PAGE_SPAN_MAX_MS;

/**
 * Adds entries from the beginning of `entries` to `page`, or to a new page, and returns the page and how many were
 * taken. The entries that come from one commit of the cluster store stay in one page, even if it is full. They are
 * recognized by `getPositionAfterKey`, which returns the same value for all of their keys.
 */
export function fillPage(
  page: EncodedTimelinePage | undefined,
  entries: readonly TimelineEntry[],
): { page: EncodedTimelinePage; taken: number } {
  const { key, time } = must(entries[0], 'an entry for a page');
  const head = {
    first: key,
    last: key,
    earliest: time,
    latest: time,
    content_bytes: 0,
    stored_bytes: 0,
    ...page?.head,
  };
  const added: Buffer[] = [];
  for (const entry of entries) {
    if (!hasPageRoom(head, entry) && getPositionAfterKey(entry.key) !== getPositionAfterKey(head.last)) break;
    // Concatenating encoded protobuf messages concatenates their repeated fields.
    const bytes = pageCodec.encode({ entries: [entry] });
    added.push(bytes);
    head.content_bytes += bytes.length;
    head.last = entry.key;
    if (entry.time < head.earliest) head.earliest = entry.time;
    if (entry.time > head.latest) head.latest = entry.time;
  }
  return { page: { head, content: Buffer.concat(page ? [page.content, ...added] : added) }, taken: added.length };
}
