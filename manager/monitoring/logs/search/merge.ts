/**
 * Merges sorted streams of log lines. It holds one batch of each stream, and reads the next only when that batch is
 * consumed.
 */
import type { LogStamp } from '../../../../lib/log-stamp.js';

interface Timed {
  timestamp: LogStamp;
}

/** Yields batches that are sorted, also across batches. Lines with equal times keep the order of their stream. */
export async function* mergeByTime<Line extends Timed>(
  streams: readonly AsyncIterable<Line[]>[],
  isNewestFirst: boolean,
): AsyncGenerator<Line[]> {
  const direction = isNewestFirst ? -1 : 1;
  const compare = ({ timestamp: a }: Timed, { timestamp: b }: Timed): number =>
    a === b ? 0 : a > b ? direction : -direction;
  let cursors = streams.map((stream) => ({ parts: stream[Symbol.asyncIterator](), lines: new Array<Line>() }));
  const refill = async (cursor: (typeof cursors)[number]): Promise<void> => {
    while (cursor.lines.length === 0) {
      const next = await cursor.parts.next();
      if (next.done) return;
      cursor.lines = next.value.sort(compare); // an engine's stdout and stderr can overtake each other
    }
  };
  try {
    for (;;) {
      await Promise.all(cursors.filter(({ lines }) => lines.length === 0).map(refill));
      cursors = cursors.filter(({ lines }) => lines.length > 0);
      if (cursors.length === 0) return;
      // No stream can yield a line earlier than the end of its current batch, so all lines up to the earliest such end
      // are ready.
      const watermark = cursors.flatMap(({ lines }) => lines.slice(-1)).reduce((a, b) => (compare(a, b) <= 0 ? a : b));
      const ready = cursors.flatMap(({ lines }) => {
        const end = lines.findIndex((line) => compare(line, watermark) > 0);
        return lines.splice(0, end < 0 ? lines.length : end);
      });
      yield ready.sort(compare);
    }
  } finally {
    // Not awaited: after an error, other streams may still wait for their nodes.
    void Promise.allSettled(cursors.map(async ({ parts }) => parts.return?.()));
  }
}
