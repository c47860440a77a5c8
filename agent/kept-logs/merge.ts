/** Merges sorted runs of lines whose times overlap, and loads each run only when its turn comes. */
import type { Stamp } from '../../lib/log-stamp.js';
import type { Span } from './block.js';

/** Pieces that are loaded at once. Their decompression runs in other threads. */
const AHEAD = 3;

/** Yields the results of `load` in the order of `items`, and has the next ones under way meanwhile. */
export async function* loaded<Item, Result>(
  items: readonly Item[],
  load: (item: Item) => Promise<Result>,
): AsyncGenerator<Result, undefined> {
  const loading: Promise<Result>[] = [];
  for (let next = 0; ;) {
    for (const item of items.slice(next, next + AHEAD - loading.length)) {
      const result = load(item);
      void Promise.allSettled([result]); // a failure is thrown when its turn comes, unless the reader has gone
      loading.push(result);
      next++;
    }
    const first = loading.shift();
    if (!first) return;
    yield await first;
  }
}

/**
 * Yields the lines of all pieces by time, in batches of at most `most`. Lines of one moment keep the order of `pieces`
 * and of `load`, or the reverse of both.
 */
export async function* merged<Piece extends Span, Line extends { timestamp: Stamp }>(
  pieces: readonly Piece[],
  load: (piece: Piece) => Promise<Line[]>,
  { newestFirst, most }: { newestFirst: boolean; most: number },
): AsyncGenerator<Line[]> {
  const sign = newestFirst ? -1 : 1;
  const compare = (a: Stamp, b: Stamp): number => (a < b ? -sign : a > b ? sign : 0);
  const startOf = (piece: Piece): Stamp => (newestFirst ? piece.last : piece.first);
  const queue = pieces.map((piece, i) => ({ piece, rank: sign * i }));
  queue.sort((a, b) => compare(startOf(a.piece), startOf(b.piece)));
  /** The next line of a run is its last, and the next run is the last. */
  const runs: { lines: Line[]; rank: number }[] = [];
  const insert = (run: (typeof runs)[number]): void => {
    const stamp = run.lines.at(-1)?.timestamp;
    if (stamp === undefined) return;
    const isAfter = (other: typeof run): boolean =>
      (compare(other.lines.at(-1)?.timestamp ?? '', stamp) || other.rank - run.rank) > 0;
    runs.splice(runs.findLastIndex(isAfter) + 1, 0, run);
  };
  /** Takes the lines that come before `bound`. */
  const take = (bound: Stamp | undefined): Line[] => {
    const batch: Line[] = [];
    for (let run = runs.at(-1); run && batch.length < most; run = runs.at(-1)) {
      const line = run.lines.at(-1);
      if (!line || (bound !== undefined && compare(line.timestamp, bound) >= 0)) break;
      batch.push(line);
      run.lines.pop();
      runs.pop();
      insert(run);
    }
    return batch;
  };
  let count = 0;
  for await (const run of loaded(queue, async ({ piece, rank }) => ({ lines: await load(piece), rank }))) {
    if (!newestFirst) run.lines.reverse();
    run.lines.sort((a, b) => compare(b.timestamp, a.timestamp));
    insert(run);
    const next = queue[++count];
    const bound = next && startOf(next.piece);
    for (let batch = take(bound); batch.length > 0; batch = take(bound)) yield batch;
  }
}
