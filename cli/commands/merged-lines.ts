/**
 * Sorts the lines of several tasks by time. Lines of one task arrive in order, but the order between tasks is random.
 */
import type { Cancel, Clock, Millis } from '../../lib/clock.js';
import type { LogLine } from '../../proto/gen/swarm/v1/LogLine.js';

/**
 * Size of the sort buffer. This is enough for logs that people read. Longer logs are sorted only approximately,
 * depending on how evenly the nodes deliver.
 */
const WAITING_BYTES_MAX = 64 * 1024 * 1024;
/** Memory that a line takes in addition to its text. */
const LINE_BYTES = 200;

export class MergedLines {
  readonly #most: number;
  #lines: LogLine[] = [];
  #bytes = 0;

  constructor(most = WAITING_BYTES_MAX) {
    this.#most = most;
  }
  /** Buffers lines. If the buffer is over its limit, removes and returns the older half, oldest first. */
  take(lines: readonly LogLine[]): LogLine[] {
    for (const line of lines) {
      this.#lines.push(line);
      this.#bytes += bytesOf(line);
    }
    if (this.#bytes <= this.#most) return [];
    const oldest = this.#sorted().splice(0, Math.ceil(this.#lines.length / 2));
    for (const line of oldest) this.#bytes -= bytesOf(line);
    return oldest;
  }
  /** Empties the buffer, and returns its lines in order. */
  rest(): LogLine[] {
    const rest = this.#sorted();
    this.#lines = [];
    this.#bytes = 0;
    return rest;
  }
  /** The sort is stable: lines with the same timestamp keep their order. */
  #sorted(): LogLine[] {
    return this.#lines.sort((a, b) => (a.timestamp < b.timestamp ? -1 : a.timestamp > b.timestamp ? 1 : 0));
  }
}

const bytesOf = ({ data }: LogLine): number => data.length + LINE_BYTES;

/**
 * How long after its first part a followed stream is assumed to deliver its backlog (the lines that already existed).
 * Nodes do not mark the end of the backlog.
 */
const PAST_MS: Millis = 500;

/** Passes on the parts of a followed stream, and yields 'end of past' once, when the backlog has probably arrived. */
export async function* withEndOfPast<Part>(
  parts: AsyncIterable<Part>,
  clock: Clock,
): AsyncIterable<Part | 'end of past'> {
  const stream = parts[Symbol.asyncIterator]();
  let next = await stream.next();
  let cancel: Cancel | undefined;
  let late: Promise<'end of past'> | undefined = new Promise((resolve) => {
    cancel = clock.after(PAST_MS, () => resolve('end of past'));
  });
  try {
    while (!next.done) {
      yield next.value;
      const coming = stream.next();
      if (late && (await Promise.race([late, coming])) === 'end of past') {
        late = undefined;
        yield 'end of past';
      }
      next = await coming;
    }
  } finally {
    cancel?.();
  }
}
