/**
 * Sorts the lines of several tasks by time. Lines of one task arrive in order, but the order between tasks is random.
 */
import type { Cancel, Clock, Millis } from '../../lib/clock.js';
import type { LogLine } from '../../proto/gen/swarm/v1/LogLine.js';

/**
 * Memory for lines that wait for older ones. It is enough for logs that people read. Longer logs are sorted only as
 * well as the nodes are equally fast.
 */
const WAITING_BYTES_MAX = 64 * 1024 * 1024;
/** Memory of a line besides its text. */
const LINE_BYTES = 200;

export class MergedLines {
  readonly #most: number;
  #lines: LogLine[] = [];
  #bytes = 0;

  constructor(most = WAITING_BYTES_MAX) {
    this.#most = most;
  }
  /** Adds lines. Returns those that can wait no longer, the oldest first. */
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
  /** Returns all remaining lines. */
  rest(): LogLine[] {
    const rest = this.#sorted();
    this.#lines = [];
    this.#bytes = 0;
    return rest;
  }
  /** Keeps the order of lines with the same time. */
  #sorted(): LogLine[] {
    return this.#lines.sort((a, b) => (a.timestamp < b.timestamp ? -1 : a.timestamp > b.timestamp ? 1 : 0));
  }
}

const bytesOf = ({ data }: LogLine): number => data.length + LINE_BYTES;

/** How long after its first part a followed stream still brings lines of the past. No node says where these end. */
const PAST_MS: Millis = 500;

/** Passes the parts of a followed stream on, and says once when the lines that existed before have probably come. */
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
