/**
 * Reads past entries of the timeline in order.
 *
 * Entries are stored in two retention classes, called budgets: one for rare changes, one for frequent activity. A
 * `BudgetSnapshot` has the headers of its pages on disk (`heads`), the entries that are still in memory (`unwritten`),
 * and the ranges of commits of the cluster store for which it has all entries (`known`). This file merges the two
 * classes, and adds a `gap` entry where entries are missing. It holds only one page of each class in memory at a time.
 */
import type { TimelineEntry } from '../../../model/timeline/types.js';
import type { BudgetSnapshot } from './archive.js';
import { makeTimelineEntry } from './entry.js';
import { TIMELINE_START, compareByKey, buildGapKey, type TimelinePosition } from './keys.js';
import { matchesQuery, mayPageMatch, type TimelineQuery } from './query.js';
import { findMissingSpans, type CommitSpan } from './spans.js';

type Batches = AsyncGenerator<TimelineEntry[], void>;
type Direction = 'forward' | 'backward';

interface PastReadOptions {
  /** One snapshot for each retention class. */
  contents: readonly BudgetSnapshot[];
  query: TimelineQuery;
  /** Later entries are left out. */
  through: TimelinePosition;
  /** The current time. */
  now: string;
  signal: AbortSignal;
}

/**
 * Yields the matching entries: all if `limit` is 0, else the last `limit`. Throws HISTORY_UNAVAILABLE, and the reason
 * of the signal.
 */
export async function* readPastEntries(options: PastReadOptions): Batches {
  const { limit } = options.query;
  if (limit === 0) return yield* readFolded(options, 'forward');
  const last: TimelineEntry[][] = [];
  let count = 0;
  for await (const batch of readFolded(options, 'backward')) {
    last.push(batch);
    if ((count += batch.length) >= limit) break;
  }
  yield last.reverse().flat().slice(-limit);
}

/**
 * Yields the entries with repeats folded into one, unless the query is for Docker events. Whatever the direction, each
 * batch is in the order of keys.
 */
async function* readFolded(options: PastReadOptions, direction: Direction): Batches {
  const finishMinute = (minuteEntries: TimelineEntry[]): TimelineEntry[] => {
    const entries = toOrdered(minuteEntries, direction);
    return options.query.events ? entries : foldRepeats(entries);
  };
  const minuteEntries: TimelineEntry[] = [];
  for await (const batch of mergeSources(listSources(options, direction), direction)) {
    const done: TimelineEntry[][] = [];
    for (const entry of batch) {
      if (minuteEntries[0] && getMinute(minuteEntries[0]) !== getMinute(entry))
        done.push(finishMinute(minuteEntries.splice(0)));
      minuteEntries.push(entry);
    }
    yield toOrdered(done, direction).flat();
  }
  yield finishMinute(minuteEntries);
}

const toOrdered = <Item>(items: readonly Item[], direction: Direction): Item[] =>
  direction === 'forward' ? [...items] : [...items].reverse();

type BatchSource = AsyncIterator<TimelineEntry[], void> | Iterator<TimelineEntry[], void>;

function listSources({ contents, query, through, now, signal }: PastReadOptions, direction: Direction): BatchSource[] {
  const selectMatching = (entries: readonly TimelineEntry[]): TimelineEntry[] =>
    toOrdered(
      entries.filter((entry) => entry.key <= through && matchesQuery(query, entry)),
      direction,
    );
  async function* readPages({ heads, read }: BudgetSnapshot): Batches {
    for (const pageHeader of toOrdered(heads, direction)) {
      signal.throwIfAborted();
      if (mayPageMatch(query, pageHeader)) yield selectMatching(await read(pageHeader, query.subjects));
    }
  }
  const inMemory = [...contents.flatMap(({ unwritten }) => unwritten), ...buildGapEntries(contents, through, now)].sort(
    compareByKey,
  );
  return [...contents.map(readPages), [selectMatching(inMemory)].values()];
}

/** Merges sorted sources. An entry that two of them have is yielded once. */
async function* mergeSources(sources: readonly BatchSource[], direction: Direction): Batches {
  const sign = direction === 'forward' ? 1 : -1;
  const compare = (a: TimelineEntry, b: TimelineEntry): number => sign * compareByKey(a, b);
  const cursors = new Set(sources.map((source) => ({ source, entries: [] as TimelineEntry[] })));
  for (;;) {
    for (const cursor of cursors) {
      while (cursor.entries.length === 0 && cursors.has(cursor)) {
        const next = await cursor.source.next();
        if (next.done) cursors.delete(cursor);
        else cursor.entries = next.value;
      }
    }
    // Entries up to the earliest end of the sources' current batches can be yielded, since no source can still deliver
    // an earlier one.
    const [end] = [...cursors].flatMap(({ entries }) => entries.slice(-1)).sort(compare);
    if (!end) return;
    const batch = [...cursors]
      .flatMap(({ entries }) => entries.splice(0, entries.findLastIndex((entry) => compare(entry, end) <= 0) + 1))
      .sort(compare);
    yield batch.filter(({ key }, i) => key !== batch[i - 1]?.key);
  }
}

/**
 * Returns an entry for each gap (a range of commits whose entries are missing). A gap takes its times from the entries
 * around it, so the real gap may be shorter.
 */
function buildGapEntries(contents: readonly BudgetSnapshot[], through: TimelinePosition, now: string): TimelineEntry[] {
  const missingSpans = contents.flatMap(({ budget, known }) =>
    findMissingSpans(known, { after: TIMELINE_START, through }).map((span) => ({ span, budget })),
  );
  if (missingSpans.length === 0) return [];
  const timedKeys = contents
    .flatMap(({ heads, unwritten }) => [
      ...heads.flatMap(({ first, last, earliest, latest }) => [
        { key: first, time: earliest },
        { key: last, time: latest },
      ]),
      ...unwritten,
    ])
    .sort(compareByKey);
  const buildGap = ({ after, through }: CommitSpan, onlyBudget: string): TimelineEntry => {
    const end = timedKeys.find(({ key }) => key > through)?.time ?? now;
    const start = timedKeys.findLast(({ key }) => key <= after)?.time;
    const facts = { ...(onlyBudget && { only: onlyBudget }), ...(start === undefined && { beginning: 'true' }) };
    return makeTimelineEntry({ key: buildGapKey(after), type: 'gap', time: start ?? end, last_time: end, facts });
  };
  // Both budgets miss the same commits, unless one was shrunk to free disk space. The gap then names that budget
  // (`only`).
  return [...Map.groupBy(missingSpans, ({ span }) => span.after).values()].flatMap(([missing, otherMissing]) => {
    if (!missing) return [];
    const longer = otherMissing && otherMissing.span.through > missing.span.through ? otherMissing : missing;
    return [buildGap(longer.span, otherMissing ? '' : missing.budget)];
  });
}

/** Equal entries of these types within one minute are folded into the first of them. */
const FOLDED_TYPES: ReadonlySet<string> = new Set(['task.failed', 'task.killed', 'task.oom_killed', 'job.completed']);

const getMinute = ({ time }: TimelineEntry): string => time.slice(0, '2026-01-01T00:00'.length);

/** `entries`: those of one minute, in order. A folded entry names a node only if all of its tasks were there. */
function foldRepeats(entries: readonly TimelineEntry[]): TimelineEntry[] {
  const byFoldKey = new Map<string, TimelineEntry>();
  for (const entry of entries) {
    const { key, type, service, node, facts, time } = entry;
    const foldKey = FOLDED_TYPES.has(type) ? JSON.stringify([type, service, Object.entries(facts).sort()]) : key;
    const first = byFoldKey.get(foldKey);
    if (!first) byFoldKey.set(foldKey, entry);
    else
      byFoldKey.set(foldKey, {
        ...first,
        node: first.node === node ? node : '',
        repeats: first.repeats + 1,
        last_time: time,
      });
  }
  return [...byFoldKey.values()];
}
