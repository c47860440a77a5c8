/** Keeps a tab's copy of the story current. Each call begins with all of it, so a lost connection doubles nothing. */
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

/** What happens within this time is sent together. */
const GATHERING: Millis = 200;
/** Deploys and repeats make one item of many entries. */
const ENTRIES_PER_ITEM = 40;

export async function tellStory(request: StoryRequest, context: Context, channel: Channel<StoryChange>): Promise<void> {
  // A story only grows, so it is read again when it is full. The manager has folded the repeats by then.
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

/** Reads the last entries of all types, and then only changes before them. So a crash loop cannot push out its cause. */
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

/** The story, and what the tab has of it. */
class Copy {
  readonly #story = new Story();
  readonly #request: StoryRequest;
  readonly #cutAt: Millis | null;
  /** The entries that each item consisted of when it was sent. A story replaces an entry, and never changes one. */
  #sent: Map<Item, TimelineEntry[]> | undefined;

  constructor(request: StoryRequest, cutAt: Millis | null) {
    this.#request = request;
    this.#cutAt = cutAt;
  }

  add(entries: readonly TimelineEntry[]): void {
    for (const entry of entries) this.#story.add(entry);
  }

  /** Returns what the tab lacks, if anything. */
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
