/**
 * Keeps a browser tab's copy of the timeline up to date (the call `timeline.story`). Each call begins with a full
 * snapshot, so a reconnect creates no duplicates.
 */
import { DAY, parseTime, rfc3339, type Cancel, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import { editTypes, typesOf } from '../../../model/timeline/kinds.js';
import { ENTRY_TYPES } from '../../../model/timeline/sentences.js';
import { Story, type Item } from '../../../model/timeline/story.js';
import { budgetOf, type TimelineEntry } from '../../../model/timeline/types.js';
import type { StoryChange, StoryRequest } from '../../protocol/timeline.js';
import type { Context } from '../context.js';
import { drained, type Channel } from '../row.js';
import { happeningOf } from './happening.js';
import { read, readPast, timeOf, type Past, type Query } from './reading.js';

/** Events within this time are sent as one batch. */
const GATHERING: Millis = 200;
/**
 * How many entries are read for each requested event, since deploys and repetitions merge many entries into one event.
 */
const ENTRIES_PER_ITEM = 40;

export async function tellStory(request: StoryRequest, context: Context, channel: Channel<StoryChange>): Promise<void> {
  // The grouped timeline only grows, so it is read afresh when it reaches its limit. By then, the manager has merged
  // the repetitions.
  while ((await tellUntilFull(request, context, channel)) === 'full') await drained(channel);
}

async function tellUntilFull(
  request: StoryRequest,
  context: Context,
  channel: Channel<StoryChange>,
): Promise<'full' | 'over'> {
  const { clock, call } = context;
  const query = {
    subjects: request.subject === '' ? [] : [request.subject],
    types: request.kind === '' ? [] : request.kind === 'edits' ? editTypes() : typesOf(request.kind),
    since: timeOf('since', request.since, clock),
    until: timeOf('until', request.until, clock),
  };
  const past = await pastOf(context, query, Math.min(limits.page_entries_max, request.most * ENTRIES_PER_ITEM));
  const copy = new Copy(request, past.cutAt);
  copy.add(past.entries);

  let state: 'quiet' | 'gathering' | 'behind' = 'quiet';
  let cancel: Cancel | undefined;
  const full = new AbortController();
  const signal = AbortSignal.any([call.signal, full.signal]);
  const send = (): void => {
    const change = signal.aborted ? undefined : copy.change();
    state = !change || channel.write(change) ? 'quiet' : 'behind';
    if (state === 'behind') channel.onDrain(send);
  };
  let taken = 0;
  const take = (entries: TimelineEntry[]): void => {
    copy.add(entries);
    if ((taken += entries.length) > limits.page_entries_max) return full.abort();
    if (state === 'quiet') [state, cancel] = ['gathering', clock.after(GATHERING, send)];
  };
  send();
  try {
    await read({ ...context, call: { ...call, signal } }, { ...query, after: past.position, follow: true }, take);
  } finally {
    cancel?.();
  }
  send();
  return full.signal.aborted ? 'full' : 'over';
}

/**
 * Reads the latest entries of all types, and before them only changes, so that a crash loop cannot push out the change
 * that caused it.
 */
async function pastOf(
  context: Context,
  query: Query & { since: string; types: string[] },
  limit: number,
): Promise<Past & { cutAt: Millis | null }> {
  const since = query.since || rfc3339(context.clock.now() - DAY);
  const { entries, position } = await readPast(context, { ...query, since, limit });
  const cut = entries.length < limit ? undefined : entries[0];
  if (!cut && since === query.since) return { entries, position, cutAt: null };
  const types = (query.types.length > 0 ? query.types : ENTRY_TYPES).filter((type) => budgetOf(type) === 'changes');
  const earlier = await readPast(context, { ...query, types, until: cut?.time ?? since, limit });
  const border = entries[0]?.key ?? position;
  return {
    entries: [...earlier.entries.filter(({ key }) => key < border), ...entries],
    position,
    cutAt: cut ? parseTime(cut.time) : null,
  };
}

/** Groups entries into timeline items, and tracks which of them the tab already has. */
class Copy {
  readonly #story = new Story();
  readonly #request: StoryRequest;
  readonly #cutAt: Millis | null;
  /**
   * The entries that each item had when it was sent. Entries are replaced and never mutated, so they can be compared by
   * identity.
   */
  #sent: Map<Item, TimelineEntry[]> | undefined;

  constructor(request: StoryRequest, cutAt: Millis | null) {
    this.#request = request;
    this.#cutAt = cutAt;
  }

  add(entries: readonly TimelineEntry[]): void {
    for (const entry of entries) this.#story.add(entry);
  }

  /** Returns the update that the tab is missing, or undefined if there is none. */
  change(): StoryChange | undefined {
    const { items } = this.#story;
    const shown = items.slice(-this.#request.most);
    const [before, now] = [this.#sent, new Map(shown.map((item) => [item, entriesOf(item)]))];
    this.#sent = now;
    const put = shown.filter((item) => now.get(item)?.some((entry, index) => entry !== before?.get(item)?.[index]));
    if (before && put.length === 0) return undefined;
    const oldest = shown.length < items.length ? parseTime(shown[0]?.entry.time ?? '') : null;
    return {
      isWhole: !before,
      put: put.map(happeningOf),
      remove: [...(before?.keys() ?? [])].filter((item) => !now.has(item)).map(({ entry }) => entry.key),
      cutAt: oldest === null ? this.#cutAt : Math.max(oldest, this.#cutAt ?? 0),
      command: commandOf(this.#request),
    };
  }
}

const entriesOf = (item: Item): TimelineEntry[] => [item, ...item.parts].map(({ entry }) => entry);

function commandOf({ subject, kind, since, until }: StoryRequest): string {
  const options = { kind: kind === 'edits' ? 'changes' : kind, since, until };
  const flags = Object.entries(options).flatMap(([flag, value]) => (value ? [`--${flag}`, value] : []));
  const name = subject === '' ? [] : subject.startsWith('-') ? ['--', subject] : [subject];
  return ['swarm', 'timeline', ...flags, ...name].map(shellQuote).join(' ');
}
