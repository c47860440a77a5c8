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
import { waitingFor } from '../progress/waiting.js';

/** All attempts together take longer than a leader election. */
const TRIES_MAX = 12;
const PAUSE: Millis = 1_000;
/** A task that has been quiet for longer than this has no lines in flight. */
const RECENT: Millis = 60_000;

/** Ends when `signal` is aborted. */
export async function* logStream(
  { cluster, endpoint, io }: App,
  request: ServiceLogsRequestInput & { options: LogOptionsInput },
  signal: AbortSignal,
): AsyncIterable<ServiceLogsResponse> {
  const mayContinue = request.options.follow === true && endpoint.hasOthers;
  const position = new LogPosition(request.options, io.clock);
  for (let tries = 1; !signal.aborted; tries++) {
    const responses = cluster.stream('ServiceLogs', { ...request, options: position.resume() }, signal);
    const openedAt = io.clock.monotonic();
    try {
      for await (const response of responses) {
        tries = 1;
        yield mayContinue ? { ...response, lines: position.pass(response.lines) } : response;
      }
      return;
    } catch (error) {
      if (io.clock.monotonic() - openedAt > RECENT) tries = 1;
      if (!mayContinue || waitingFor(error) === undefined || tries >= TRIES_MAX) throw error;
    }
    if (tries > 1) await sleep(io.clock, PAUSE);
  }
}

/** Tracks the position of each task in the log stream, so that a resumed stream neither repeats nor skips lines. */
export class LogPosition {
  readonly #options: LogOptionsInput;
  readonly #clock: Clock;
  readonly #begunAt: Millis;
  /** The last line for each task's stdout and stderr: its timestamp from the node, and when it arrived here. */
  readonly #last = new Map<string, { timestamp: string; arrivedAt: Millis }>();
  /** The timestamps of `#lastLines` when the current stream began. Lines up to these timestamps are duplicates. */
  #shown = new Map<string, string>();
  #streams = 0;

  constructor(options: LogOptionsInput, clock: Clock) {
    this.#options = options;
    this.#clock = clock;
    this.#begunAt = clock.now();
  }

  /** Returns the options with which to open the first stream, or to resume after the previous stream. */
  resume(): LogOptionsInput {
    if (this.#streams++ === 0) return this.#options;
    const last = [...this.#last.values()];
    this.#shown = new Map([...this.#last].map(([key, { timestamp }]) => [key, timestamp]));
    const newest = Math.max(...last.map(({ arrivedAt }) => arrivedAt));
    const [since] = last
      .filter(({ arrivedAt }) => newest - arrivedAt < RECENT)
      .map(({ timestamp }) => timestamp)
      .sort();
    if (since !== undefined) return { ...this.#options, tail: -1, since };
    // No line has arrived yet. With `--tail 0`, the original options would skip the lines that were written in the
    // meantime.
    if (this.#options.tail !== 0) return this.#options;
    return { ...this.#options, tail: -1, since: new Date(this.#begunAt).toISOString() };
  }

  /** Returns the lines that no earlier stream has delivered, and advances the position. */
  pass(lines: readonly LogLine[]): LogLine[] {
    const arrivedAt = this.#clock.monotonic();
    return lines.filter(({ task_id, stream, timestamp }) => {
      const key = `${task_id} ${stream}`;
      if (timestamp <= (this.#shown.get(key) ?? '')) return false;
      this.#last.set(key, { timestamp, arrivedAt });
      return true;
    });
  }
}
