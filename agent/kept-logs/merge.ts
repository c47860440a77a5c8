/**
 * Merges blocks of stored container log lines ("pieces"), whose time ranges may overlap, into one stream that is sorted
 * by timestamp. Each piece is loaded only shortly before its lines are needed.
 */
import type { LogStamp } from '../../lib/log-stamp.js';
import type { StampRange } from './block.js';

/** The number of pieces that are loaded concurrently. Their decompression runs in other threads. */
const PREFETCH_COUNT = 3;

/** Yields the results of `load` in the order of `items`, while the next few items are being loaded. */
export async function* loadWithPrefetch<Item, Result>(
  items: readonly Item[],
  load: (item: Item) => Promise<Result>,
): AsyncGenerator<Result, undefined> {
  const loading: Promise<Result>[] = [];
  for (let next = 0; ;) {
    for (const item of items.slice(next, next + PREFETCH_COUNT - loading.length)) {
      const result = load(item);
      void Promise.allSettled([result]); // a failure is thrown later, when this item is awaited
      loading.push(result);
      next++;
    }
    const first = loading.shift();
    if (!first) return;
    yield await first;
  }
}

/**
 * Yields the lines of all pieces in order of time, in batches of at most `most` lines. A piece's `first` and `last` are
 * its earliest and latest timestamp. Lines with equal timestamps keep the order of `pieces` and of `load`, or the
 * reverse of both with `newestFirst`.
 */
export async function* mergeByTime<Piece extends StampRange, Line extends { timestamp: LogStamp }>(
  pieces: readonly Piece[],
  load: (piece: Piece) => Promise<Line[]>,
  { newestFirst, most }: { newestFirst: boolean; most: number },
): AsyncGenerator<Line[]> {
  const sign = newestFirst ? -1 : 1;
  const compare = (a: LogStamp, b: LogStamp): number => (a < b ? -sign : a > b ? sign : 0);
  const getStartStamp = (piece: Piece): LogStamp => (newestFirst ? piece.last : piece.first);
  const queue = pieces.map((piece, i) => ({ piece, rank: sign * i }));
  queue.sort((a, b) => compare(getStartStamp(a.piece), getStartStamp(b.piece)));
  /**
   * The loaded pieces that still have lines to yield. `rank` breaks ties between equal timestamps. Both the pieces and
   * their lines are in reverse order, so that the next one can be popped.
   */
  const openPieces: { lines: Line[]; rank: number }[] = [];
  const insert = (openPiece: (typeof openPieces)[number]): void => {
    const stamp = openPiece.lines.at(-1)?.timestamp;
    if (stamp === undefined) return;
    const isAfter = (other: typeof openPiece): boolean =>
      (compare(other.lines.at(-1)?.timestamp ?? '', stamp) || other.rank - openPiece.rank) > 0;
    openPieces.splice(openPieces.findLastIndex(isAfter) + 1, 0, openPiece);
  };
  /**
   * Takes the lines that come before the start of the next piece to load. Undefined means that all pieces are loaded.
   */
  const takeBatch = (nextPieceStart: LogStamp | undefined): Line[] => {
    const batch: Line[] = [];
    for (let openPiece = openPieces.at(-1); openPiece && batch.length < most; openPiece = openPieces.at(-1)) {
      const line = openPiece.lines.at(-1);
      if (!line || (nextPieceStart !== undefined && compare(line.timestamp, nextPieceStart) >= 0)) break;
      batch.push(line);
      openPiece.lines.pop();
      openPieces.pop();
      insert(openPiece);
    }
    return batch;
  };
  let loadedCount = 0;
  for await (const openPiece of loadWithPrefetch(queue, async ({ piece, rank }) => ({
    lines: await load(piece),
    rank,
  }))) {
    if (!newestFirst) openPiece.lines.reverse();
    openPiece.lines.sort((a, b) => compare(b.timestamp, a.timestamp));
    insert(openPiece);
    const next = queue[++loadedCount];
    const nextPieceStart = next && getStartStamp(next.piece);
    for (let batch = takeBatch(nextPieceStart); batch.length > 0; batch = takeBatch(nextPieceStart)) yield batch;
  }
}
