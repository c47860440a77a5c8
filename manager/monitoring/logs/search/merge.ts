/** Merges sorted streams of lines. It holds one part of each, and asks for the next only when that has been taken. */
import type { Stamp } from '../../../../lib/log-stamp.js';

interface Timed {
  timestamp: Stamp;
}

/** Returns parts that are sorted, also across parts. Equal times keep the order of their stream. */
export async function* merged<Line extends Timed>(
  streams: readonly AsyncIterable<Line[]>[],
  isNewestFirst: boolean,
): AsyncGenerator<Line[]> {
  const later = isNewestFirst ? -1 : 1;
  const order = ({ timestamp: a }: Timed, { timestamp: b }: Timed): number => (a === b ? 0 : a > b ? later : -later);
  let heads = streams.map((stream) => ({ parts: stream[Symbol.asyncIterator](), lines: new Array<Line>() }));
  const fill = async (head: (typeof heads)[number]): Promise<void> => {
    while (head.lines.length === 0) {
      const next = await head.parts.next();
      if (next.done) return;
      head.lines = next.value.sort(order); // an engine's stdout and stderr can overtake each other
    }
  };
  try {
    for (;;) {
      await Promise.all(heads.filter(({ lines }) => lines.length === 0).map(fill));
      heads = heads.filter(({ lines }) => lines.length > 0);
      if (heads.length === 0) return;
      // No stream can bring a line before the end of its own part.
      const safe = heads.flatMap(({ lines }) => lines.slice(-1)).reduce((a, b) => (order(a, b) <= 0 ? a : b));
      const due = heads.flatMap(({ lines }) => {
        const end = lines.findIndex((line) => order(line, safe) > 0);
        return lines.splice(0, end < 0 ? lines.length : end);
      });
      yield due.sort(order);
    }
  } finally {
    // Not awaited: after an error, others may still wait for their nodes.
    void Promise.allSettled(heads.map(async ({ parts }) => parts.return?.()));
  }
}
