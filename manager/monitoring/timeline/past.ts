/**
 * Reads past timeline entries from both budgets (retention classes), in order, with an entry for each gap. Holds one
 * page of each budget at a time.
 */
import { groupBy } from '../../../lib/group-by.js';
import type { TimelineEntry } from '../../../model/timeline/types.js';
import type { Contents } from './archive.js';
import { makeEntry } from './entry.js';
import { BEGINNING, byKey, keyOfGap, type Position } from './keys.js';
import { matches, mayMatch, type Query } from './query.js';
import { missing, type Span } from './spans.js';

type Batches = AsyncGenerator<TimelineEntry[], void>;
type Direction = 'forward' | 'backward';

interface Reading {
  contents: readonly Contents[];
  query: Query;
  /** Later entries are left out. */
  through: Position;
  /** The current time. */
  now: string;
  signal: AbortSignal;
}

/** Yields the matching entries. Throws HISTORY_UNAVAILABLE, and the reason of the signal. */
export async function* pastEntries(reading: Reading): Batches {
  const { limit } = reading.query;
  if (limit === 0) return yield* folded(reading, 'forward');
  const last: TimelineEntry[][] = [];
  let count = 0;
  for await (const batch of folded(reading, 'backward')) {
    last.push(batch);
    if ((count += batch.length) >= limit) break;
  }
  yield last.reverse().flat().slice(-limit);
}

/**
 * Yields the entries with repeats folded into one, unless the query is for Docker events. Whatever the direction, each
 * batch is in the order of keys.
 */
async function* folded(reading: Reading, direction: Direction): Batches {
  const finished = (minute: TimelineEntry[]): TimelineEntry[] => {
    const entries = ordered(minute, direction);
    return reading.query.events ? entries : fold(entries);
  };
  const minute: TimelineEntry[] = [];
  for await (const batch of merged(sourcesOf(reading, direction), direction)) {
    const done: TimelineEntry[][] = [];
    for (const entry of batch) {
      if (minute[0] && minuteOf(minute[0]) !== minuteOf(entry)) done.push(finished(minute.splice(0)));
      minute.push(entry);
    }
    yield ordered(done, direction).flat();
  }
  yield finished(minute);
}

const ordered = <Item>(items: readonly Item[], direction: Direction): Item[] =>
  direction === 'forward' ? [...items] : [...items].reverse();

type Source = AsyncIterator<TimelineEntry[], void> | Iterator<TimelineEntry[], void>;

function sourcesOf({ contents, query, through, now, signal }: Reading, direction: Direction): Source[] {
  const wanted = (entries: readonly TimelineEntry[]): TimelineEntry[] =>
    ordered(
      entries.filter((entry) => entry.key <= through && matches(query, entry)),
      direction,
    );
  async function* pagesOf({ heads, read }: Contents): Batches {
    for (const head of ordered(heads, direction)) {
      signal.throwIfAborted();
      if (mayMatch(query, head)) yield wanted(await read(head, query.subjects));
    }
  }
  const inMemory = [...contents.flatMap(({ waiting }) => waiting), ...gapsIn(contents, through, now)].sort(byKey);
  return [...contents.map(pagesOf), [wanted(inMemory)].values()];
}

/** Merges sorted sources. An entry that two of them have is yielded once. */
async function* merged(sources: readonly Source[], direction: Direction): Batches {
  const sign = direction === 'forward' ? 1 : -1;
  const compare = (a: TimelineEntry, b: TimelineEntry): number => sign * byKey(a, b);
  const lanes = new Set(sources.map((source) => ({ source, entries: [] as TimelineEntry[] })));
  for (;;) {
    for (const lane of lanes) {
      while (lane.entries.length === 0 && lanes.has(lane)) {
        const next = await lane.source.next();
        if (next.done) lanes.delete(lane);
        else lane.entries = next.value;
      }
    }
    // No source has anything more to add up to the end of the batch that ends first.
    const [end] = [...lanes].flatMap(({ entries }) => entries.slice(-1)).sort(compare);
    if (!end) return;
    const batch = [...lanes]
      .flatMap(({ entries }) => entries.splice(0, entries.findLastIndex((entry) => compare(entry, end) <= 0) + 1))
      .sort(compare);
    yield batch.filter(({ key }, i) => key !== batch[i - 1]?.key);
  }
}

/**
 * A gap (a span of commits whose entries are missing) is timed by the entries around it, so it may be shorter than it
 * looks.
 */
function gapsIn(contents: readonly Contents[], through: Position, now: string): TimelineEntry[] {
  const holes = contents.flatMap(({ budget, known }) =>
    missing(known, { after: BEGINNING, through }).map((span) => ({ span, budget })),
  );
  if (holes.length === 0) return [];
  const marks = contents
    .flatMap(({ heads, waiting }) => [
      ...heads.flatMap(({ first, last, earliest, latest }) => [
        { key: first, time: earliest },
        { key: last, time: latest },
      ]),
      ...waiting,
    ])
    .sort(byKey);
  const gap = ({ after, through }: Span, only: string): TimelineEntry => {
    const end = marks.find(({ key }) => key > through)?.time ?? now;
    const start = marks.findLast(({ key }) => key <= after)?.time;
    const facts = { ...(only && { only }), ...(start === undefined && { beginning: 'true' }) };
    return makeEntry({ key: keyOfGap(after), type: 'gap', time: start ?? end, last_time: end, facts });
  };
  // Both budgets miss the same commits, unless one has shrunk.
  return [...groupBy(holes, ({ span }) => span.after).values()].flatMap(([one, other]) => {
    if (!one) return [];
    const longer = other && other.span.through > one.span.through ? other : one;
    return [gap(longer.span, other ? '' : one.budget)];
  });
}

/** Equal entries of these types within one minute are folded into the first of them. */
const FOLDED: ReadonlySet<string> = new Set(['task.failed', 'task.killed', 'task.oom_killed', 'job.completed']);

const minuteOf = ({ time }: TimelineEntry): string => time.slice(0, '2026-01-01T00:00'.length);

/** `entries`: those of one minute, in order. A folded entry names a node only if all of its tasks were there. */
function fold(entries: readonly TimelineEntry[]): TimelineEntry[] {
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
