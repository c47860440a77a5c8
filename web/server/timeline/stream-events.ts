/**
 * Keeps a browser tab's copy of the cluster's event history (the timeline) up to date, for the call `timeline.story`.
 * The manager stores single entries. They are grouped into items, such as all entries of one deploy, and each item is
 * sent as one event. Each call begins with a full snapshot, so a reconnect creates no duplicates. `cutAt` tells the tab
 * that some events before that time were omitted.
 */
import { DAY, parseTime, formatRfc3339, type Cancel, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import { parseRehearsalStackName } from '../../../model/stack/backup.js';
import { listUserChangeTypes, listEntryTypes } from '../../../model/timeline/kinds.js';
import { ENTRY_TYPES } from '../../../model/timeline/sentences.js';
import { TimelineGrouper, type TimelineItem } from '../../../model/timeline/grouping.js';
import { getRetentionBudget, type TimelineEntry } from '../../../model/timeline/types.js';
import type { TimelineEventsUpdate, TimelineEventsRequest } from '../../protocol/timeline.js';
import type { WebUiCallContext } from '../context.js';
import { waitForDrain, type CallChannel } from '../call-handler.js';
import { toTimelineEvent } from './to-event.js';
import {
  streamTimeline,
  readTimelineHistory,
  parseTimeField,
  type TimelineHistory,
  type TimelineReadQuery,
} from './read-timeline.js';

/** Events within this time are sent as one batch. */
const BATCH_DELAY_MS: Millis = 200;
/**
 * How many entries are read for each requested event, since deploys and repetitions merge many entries into one event.
 */
const ENTRIES_PER_EVENT = 40;

export async function streamTimelineEvents(
  request: TimelineEventsRequest,
  context: WebUiCallContext,
  channel: CallChannel<TimelineEventsUpdate>,
): Promise<void> {
  // The grouped entries in memory only grow, so they are dropped and read afresh when they reach their limit. By then,
  // the manager has merged the repetitions.
  while ((await streamUntilFull(request, context, channel)) === 'full') await waitForDrain(channel);
}

/**
 * Sends a snapshot of at most `request.most` events, and then updates. Returns 'full' if too many entries have
 * accumulated in memory, and 'over' if the stream has ended.
 */
async function streamUntilFull(
  request: TimelineEventsRequest,
  context: WebUiCallContext,
  channel: CallChannel<TimelineEventsUpdate>,
): Promise<'full' | 'over'> {
  const { clock, call } = context;
  /**
   * An empty `subject` or `kind` selects all. The kind 'edits' selects changes, without those that recur automatically,
   * such as backups.
   */
  const query = {
    subjects: request.subject === '' ? [] : [request.subject],
    types: request.kind === '' ? [] : request.kind === 'edits' ? listUserChangeTypes() : listEntryTypes(request.kind),
    since: parseTimeField('since', request.since, clock),
    until: parseTimeField('until', request.until, clock),
  };
  const history = await readInitialEntries(
    context,
    query,
    Math.min(limits.page_entries_max, request.most * ENTRIES_PER_EVENT),
  );
  const tracker = new UpdateTracker(request, history.cutAt);
  tracker.add(history.entries);

  /** `quiet`: nothing waits to be sent. `gathering`: a batch is being collected. `behind`: the socket is full. */
  let state: 'quiet' | 'gathering' | 'behind' = 'quiet';
  let cancel: Cancel | undefined;
  const entryLimitReached = new AbortController();
  const signal = AbortSignal.any([call.signal, entryLimitReached.signal]);
  const send = (): void => {
    const update = signal.aborted ? undefined : tracker.takeUpdate();
    state = !update || channel.write(update) ? 'quiet' : 'behind';
    if (state === 'behind') channel.onDrain(send);
  };
  let entryCount = 0;
  const onEntries = (entries: TimelineEntry[]): void => {
    tracker.add(entries);
    if ((entryCount += entries.length) > limits.page_entries_max) return entryLimitReached.abort();
    if (state === 'quiet') [state, cancel] = ['gathering', clock.after(BATCH_DELAY_MS, send)];
  };
  send();
  try {
    await streamTimeline(
      { ...context, call: { ...call, signal } },
      { ...query, after: history.position, follow: true },
      onEntries,
    );
  } finally {
    cancel?.();
  }
  send();
  return entryLimitReached.signal.aborted ? 'full' : 'over';
}

/**
 * Reads the latest entries of all types. For the time before them, reads only the entries that record changes, so that
 * the many entries of a crash loop cannot push out the change that caused it.
 */
async function readInitialEntries(
  context: WebUiCallContext,
  query: TimelineReadQuery & { since: string; types: string[] },
  limit: number,
): Promise<TimelineHistory & { cutAt: Millis | null }> {
  const since = query.since || formatRfc3339(context.clock.now() - DAY);
  const { entries, position } = await readTimelineHistory(context, { ...query, since, limit });
  const oldestIfTruncated = entries.length < limit ? undefined : entries[0];
  if (!oldestIfTruncated && since === query.since) return { entries, position, cutAt: null };
  const types = (query.types.length > 0 ? query.types : ENTRY_TYPES).filter(
    (type) => getRetentionBudget(type) === 'changes',
  );
  const earlier = await readTimelineHistory(context, {
    ...query,
    types,
    until: oldestIfTruncated?.time ?? since,
    limit,
  });
  const boundary = entries[0]?.key ?? position;
  return {
    entries: [...earlier.entries.filter(({ key }) => key < boundary), ...entries],
    position,
    cutAt: oldestIfTruncated ? parseTime(oldestIfTruncated.time) : null,
  };
}

/** Groups entries into timeline items, and tracks which of them the tab already has. */
class UpdateTracker {
  readonly #grouper = new TimelineGrouper();
  readonly #request: TimelineEventsRequest;
  readonly #cutAt: Millis | null;
  /**
   * The entries that each item had when it was sent. Entries are replaced and never mutated, so they can be compared by
   * identity.
   */
  #sent: Map<TimelineItem, TimelineEntry[]> | undefined;

  constructor(request: TimelineEventsRequest, cutAt: Millis | null) {
    this.#request = request;
    this.#cutAt = cutAt;
  }

  add(entries: readonly TimelineEntry[]): void {
    const { kind, subject } = this.#request;
    // The swarm itself creates and removes the copy of a stack for a rehearsal or a restore test.
    const isOfCopy = ({ stack }: TimelineEntry): boolean => parseRehearsalStackName(stack) !== undefined;
    for (const entry of entries) if (kind !== 'edits' || subject !== '' || !isOfCopy(entry)) this.#grouper.add(entry);
  }

  /**
   * Returns the update that the tab is missing, or undefined if there is none. `put` has the new and changed events,
   * and `isWhole` marks the first update, which is the full snapshot.
   */
  takeUpdate(): TimelineEventsUpdate | undefined {
    const { items } = this.#grouper;
    const shown = items.slice(-this.#request.most);
    const [previous, current] = [this.#sent, new Map(shown.map((item) => [item, listItemEntries(item)]))];
    this.#sent = current;
    const put = shown.filter((item) =>
      current.get(item)?.some((entry, index) => entry !== previous?.get(item)?.[index]),
    );
    if (previous && put.length === 0) return undefined;
    const oldest = shown.length < items.length ? parseTime(shown[0]?.entry.time ?? '') : null;
    return {
      isWhole: !previous,
      put: put.map(toTimelineEvent),
      remove: [...(previous?.keys() ?? [])].filter((item) => !current.has(item)).map(({ entry }) => entry.key),
      cutAt: oldest === null ? this.#cutAt : Math.max(oldest, this.#cutAt ?? 0),
      command: formatTimelineCommand(this.#request),
    };
  }
}

const listItemEntries = (item: TimelineItem): TimelineEntry[] => [item, ...item.parts].map(({ entry }) => entry);

function formatTimelineCommand({ subject, kind, since, until }: TimelineEventsRequest): string {
  const options = { kind: kind === 'edits' ? 'changes' : kind, since, until };
  const flags = Object.entries(options).flatMap(([flag, value]) => (value ? [`--${flag}`, value] : []));
  const name = subject === '' ? [] : subject.startsWith('-') ? ['--', subject] : [subject];
  return ['swarm', 'timeline', ...flags, ...name].map(shellQuote).join(' ');
}
