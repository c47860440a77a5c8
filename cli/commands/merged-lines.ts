/**
 * Sorts the log lines of several tasks by time. Lines of one task arrive in order, but the order between tasks is
 * random.
 */
import type { Cancel, Clock, Millis } from '../../lib/clock.js';
import type { LogLine } from '../../proto/gen/swarm/v1/LogLine.js';

/**
 * Size of the sort buffer. This is enough for logs that people read. Longer logs are sorted only approximately,
 * depending on how evenly the nodes deliver.
 */
const BUFFER_BYTES_MAX = 64 * 1024 * 1024;
/** Memory that a line takes in addition to its text. */
const LINE_OVERHEAD_BYTES = 200;

export class LogLineSorter {
  readonly #maxBytes: number;
  #lines: LogLine[] = [];
  #bytes = 0;

  constructor(maxBytes = BUFFER_BYTES_MAX) {
    this.#maxBytes = maxBytes;
  }
  /** Buffers lines. If the buffer is over its limit, removes and returns the older half, oldest first. */
  add(lines: readonly LogLine[]): LogLine[] {
    for (const line of lines) {
      this.#lines.push(line);
      this.#bytes += estimateBytes(line);
    }
    if (this.#bytes <= this.#maxBytes) return [];
    const oldest = this.#sort().splice(0, Math.ceil(this.#lines.length / 2));
    for (const line of oldest) this.#bytes -= estimateBytes(line);
    return oldest;
  }
  /** Empties the buffer, and returns its lines in order. */
  flush(): LogLine[] {
    const remaining = this.#sort();
    this.#lines = [];
    this.#bytes = 0;
    return remaining;
  }
  /** The sort is stable: lines with the same timestamp keep their order. */
  #sort(): LogLine[] {
    return this.#lines.sort((a, b) => (a.timestamp < b.timestamp ? -1 : a.timestamp > b.timestamp ? 1 : 0));
  }
}

const estimateBytes = ({ data }: LogLine): number => data.length + LINE_OVERHEAD_BYTES;

/**
 * A followed log stream first delivers its backlog: the lines that already existed. Nodes do not mark the end of the
 * backlog, so it is assumed to end this long after the stream's first message.
 */
const BACKLOG_MS: Millis = 500;

/**
 * Passes on the messages of a followed log stream, and yields the marker 'end of past' once, when the backlog has
 * probably arrived.
 */
export async function* markEndOfBacklog<Message>(
  messages: AsyncIterable<Message>,
  clock: Clock,
): AsyncIterable<Message | 'end of past'> {
  const stream = messages[Symbol.asyncIterator]();
  let next = await stream.next();
  let cancel: Cancel | undefined;
  let backlogEnd: Promise<'end of past'> | undefined = new Promise((resolve) => {
    cancel = clock.after(BACKLOG_MS, () => resolve('end of past'));
  });
  try {
    while (!next.done) {
      yield next.value;
      const pending = stream.next();
      if (backlogEnd && (await Promise.race([backlogEnd, pending])) === 'end of past') {
        backlogEnd = undefined;
        yield 'end of past';
      }
      next = await pending;
    }
  } finally {
    cancel?.();
  }
}
