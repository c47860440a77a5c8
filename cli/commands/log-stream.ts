/**
 * Streams log lines from the managers. With `follow`, the stream fails over to another manager when its manager is
 * lost.
 */
import { sleep, type Clock, type Millis } from '../../lib/clock.js';
import type { LogLine } from '../../proto/gen/swarm/v1/LogLine.js';
import type { LogOptionsInput } from '../../proto/gen/swarm/v1/LogOptions.js';
import type { ServiceLogsRequestInput } from '../../proto/gen/swarm/v1/ServiceLogsRequest.js';
import type { ServiceLogsResponse } from '../../proto/gen/swarm/v1/ServiceLogsResponse.js';
import type { App } from '../app.js';
import { describeTransientError } from '../progress/waiting.js';

/** Enough attempts to outlast a leader election. */
const ATTEMPTS_MAX = 12;
const RETRY_DELAY: Millis = 1_000;
/**
 * If a task has logged nothing for this long, none of its lines are still on their way, so a resumed stream need not
 * begin as early as that task's last line. Also, a stream that has stayed open for this long resets the count of
 * attempts.
 */
const ACTIVITY_WINDOW: Millis = 60_000;

/** Ends when `signal` is aborted. */
export async function* streamLogs(
  { cluster, endpoint, io }: App,
  request: ServiceLogsRequestInput & { options: LogOptionsInput },
  signal: AbortSignal,
): AsyncIterable<ServiceLogsResponse> {
  const canFailOver = request.options.follow === true && endpoint.canFailOver;
  const cursor = new LogStreamCursor(request.options, io.clock);
  for (let attempt = 1; !signal.aborted; attempt++) {
    const responses = cluster.stream('ServiceLogs', { ...request, options: cursor.nextStreamOptions() }, signal);
    const openedAt = io.clock.monotonic();
    try {
      for await (const response of responses) {
        attempt = 1;
        yield canFailOver ? { ...response, lines: cursor.filterNewLines(response.lines) } : response;
      }
      return;
    } catch (error) {
      if (io.clock.monotonic() - openedAt > ACTIVITY_WINDOW) attempt = 1;
      if (!canFailOver || describeTransientError(error) === undefined || attempt >= ATTEMPTS_MAX) throw error;
    }
    if (attempt > 1) await sleep(io.clock, RETRY_DELAY);
  }
}

/** Tracks the position of each task in the log stream, so that a resumed stream neither repeats nor skips lines. */
export class LogStreamCursor {
  readonly #options: LogOptionsInput;
  readonly #clock: Clock;
  readonly #startedAt: Millis;
  /** The last line for each task's stdout and stderr: its timestamp from the node, and when it arrived here. */
  readonly #lastLines = new Map<string, { timestamp: string; arrivedAt: Millis }>();
  /** The timestamps of `#lastLines` when the current stream began. Lines up to these timestamps are duplicates. */
  #resumePoints = new Map<string, string>();
  #streamCount = 0;

  constructor(options: LogOptionsInput, clock: Clock) {
    this.#options = options;
    this.#clock = clock;
    this.#startedAt = clock.now();
  }

  /**
   * Returns the options with which to open the first stream, or to resume after the previous stream. A `tail` of -1
   * means all lines.
   */
  nextStreamOptions(): LogOptionsInput {
    if (this.#streamCount++ === 0) return this.#options;
    const lastLines = [...this.#lastLines.values()];
    this.#resumePoints = new Map([...this.#lastLines].map(([key, { timestamp }]) => [key, timestamp]));
    const newest = Math.max(...lastLines.map(({ arrivedAt }) => arrivedAt));
    const [since] = lastLines
      .filter(({ arrivedAt }) => newest - arrivedAt < ACTIVITY_WINDOW)
      .map(({ timestamp }) => timestamp)
      .sort();
    if (since !== undefined) return { ...this.#options, tail: -1, since };
    // No line has arrived yet. With `--tail 0`, the original options would skip the lines that were written since the
    // command started, so ask for those by time.
    if (this.#options.tail !== 0) return this.#options;
    return { ...this.#options, tail: -1, since: new Date(this.#startedAt).toISOString() };
  }

  /** Returns the lines that no earlier stream has delivered, and advances the position. */
  filterNewLines(lines: readonly LogLine[]): LogLine[] {
    const arrivedAt = this.#clock.monotonic();
    return lines.filter(({ task_id, stream, timestamp }) => {
      const key = `${task_id} ${stream}`;
      if (timestamp <= (this.#resumePoints.get(key) ?? '')) return false;
      this.#lastLines.set(key, { timestamp, arrivedAt });
      return true;
    });
  }
}
