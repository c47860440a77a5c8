/**
 * Streams new log lines from the engines, and new timeline events, to a browser tab. They are batched at a rate that
 * the tab can display.
 */
import { sleep, type Millis } from '../../../lib/clock.js';
import { hasCode } from '../../../lib/errors.js';
import type { LogLine as StoredLine } from '../../../proto/gen/swarm/v1/LogLine.js';
import type { ServiceLogsResponse } from '../../../proto/gen/swarm/v1/ServiceLogsResponse.js';
import {
  byPosition,
  isSearch,
  timeOf,
  type LogEntry,
  type LogFollowRequest,
  type LogLine,
  type LogPart,
  type Position,
} from '../../protocol/logs.js';
import type { Context } from '../context.js';
import { drained, type Channel } from '../row.js';
import { readEvents, TaskLines } from './entries.js';
import { followSearch } from './follow-search.js';
import { NOTICES_MAX } from './search.js';
import { logTask, refOf, servicesOf, TAIL_MIN, tailOf, tasksIn } from './source.js';

const BATCH_EVERY: Millis = 100;
/** Reading pauses when a batch reaches either limit. */
const [BATCH_LINES, BATCH_BYTES] = [1_000, 256 * 1024];
/** If every batch has been full for this long, the follower skips ahead to the present. */
export const BEHIND_MAX: Millis = 10_000;
const EVENTS_MAX = 200;
/** The tab keeps the notices of its previous call for this long, so that the managers have time to repeat them. */
const NOTICES_AFTER: Millis = 3_000;
const RETRY: Millis = 1_000;

export async function followLog(request: LogFollowRequest, context: Context, channel: Channel<LogPart>): Promise<void> {
  await context.mirror.loaded(context.call.signal);
  await (isSearch(request.query)
    ? followSearch(request, context, channel)
    : new Following(request, context, channel).run());
}

/** The state of one task within one log stream from the managers. */
interface Reading {
  lines: TaskLines;
  /** The position of the last line that the tab had before this stream. Cleared once the stream has passed it. */
  known: Position | undefined;
}

class Following {
  readonly #request: LogFollowRequest;
  readonly #context: Context;
  readonly #channel: Channel<LogPart>;
  readonly #last: Map<string, Position>;
  readonly #notices = new Set<string>();
  #readings = new Map<string, Reading>();
  #batch = { entries: [] as LogEntry[], lines: 0, bytes: 0 };
  #awaitingRoom: (() => void)[] = [];
  #skip = new AbortController();

  constructor(request: LogFollowRequest, context: Context, channel: Channel<LogPart>) {
    this.#request = request;
    this.#context = context;
    this.#channel = channel;
    this.#last = new Map(request.known.map(({ task, at }) => [task, at]));
  }

  /** Rejects when the call is cancelled, or the managers fail. */
  async run(): Promise<void> {
    const { source } = this.#request.query;
    const { mirror } = this.#context;
    const hasLines = (id: string): boolean => this.#last.has(id) || mirror.state.tasks.get(id) !== undefined;
    const query = { source, since: this.#since, limit: EVENTS_MAX, follow: true, hasLines };
    await Promise.all([
      readEvents(this.#context, query, (_, event) => event && this.#addEvent(event)),
      this.#read(),
      this.#send(),
    ]);
  }

  get #since(): string {
    return timeOf(this.#request.from ?? this.#request.query.since);
  }
  get #isFull(): boolean {
    return this.#batch.lines >= BATCH_LINES || this.#batch.bytes >= BATCH_BYTES;
  }

  async #read(): Promise<void> {
    const { source } = this.#request.query;
    const { mirror, clock, call } = this.#context;
    // The first stream requests a long tail, so that it reaches back to the last line that the tab has.
    for (let tail = tailOf(source, mirror.state); ; tail = TAIL_MIN) {
      this.#skip = new AbortController();
      if (servicesOf(source, mirror.state).length > 0) await this.#readStream(tail);
      if (this.#skip.signal.aborted) continue;
      if (source.kind === 'task') return;
      await sleep(clock, RETRY, call.signal); // the source was removed, but may be deployed again
    }
  }

  async #readStream(tail: number): Promise<void> {
    const { source, of } = this.#request.query;
    const { cluster, call } = this.#context;
    const signal = AbortSignal.any([call.signal, this.#skip.signal]);
    this.#readings = new Map();
    const write = ({ lines = [], notice = '' }: Partial<ServiceLogsResponse>): boolean => {
      if (signal.aborted) return true;
      if (notice !== '' && this.#notices.size < NOTICES_MAX) this.#notices.add(notice);
      for (const line of lines) this.#addLine(line);
      return !this.#isFull;
    };
    await cluster
      .serviceLogs(
        {
          ...refOf(source),
          options: { follow: true, tail, since: this.#since, stdout: of !== 'stderr', stderr: true },
        },
        { ...call, signal },
        {
          write: (message) => write(message as Partial<ServiceLogsResponse>),
          onDrain: (listener) => this.#awaitingRoom.push(listener),
        },
      )
      .catch((error: unknown) => {
        if (!hasCode(error, 'NOT_FOUND')) throw error;
      });
  }

  #addLine(stored: StoredLine): void {
    const id = stored.task_id;
    const isFirst = !this.#readings.has(id);
    const reading = this.#readings.get(id) ?? { lines: new TaskLines(), known: this.#last.get(id) };
    if (isFirst) this.#readings.set(id, reading);
    const line = reading.lines.next(stored);
    if (reading.known !== undefined) {
      if (line.at <= reading.known) return;
      if (isFirst) this.#addGap(line);
      reading.known = undefined;
    }
    this.#last.set(id, line.at);
    this.#batch.entries.push(line);
    this.#batch.lines++;
    this.#batch.bytes += stored.data.length;
  }

  #addGap({ task, at }: LogLine): void {
    const { name } = logTask(task, this.#request.query, this.#context.mirror.state);
    const text = `some lines of ${name} are left out here, since they arrived faster than the web UI could load them`;
    this.#addEvent({ is: 'event', at: `${timeOf(at)} !${task}`, tone: 'gap', text });
  }

  /** Events are dropped beyond a limit, so that they do not pile up for a tab that has stopped reading. */
  #addEvent(event: LogEntry): void {
    if (this.#batch.entries.length - this.#batch.lines < BATCH_LINES) this.#batch.entries.push(event);
  }

  async #send(): Promise<never> {
    const { clock, call, mirror } = this.#context;
    const start = clock.monotonic();
    let keptUpAt = start;
    let sentNotices: number | undefined;
    for (;;) {
      await sleep(clock, BATCH_EVERY, call.signal);
      const now = clock.monotonic();
      if (this.#isFull && now - keptUpAt >= BEHIND_MAX) this.#skip.abort();
      if (!this.#isFull || this.#skip.signal.aborted) keptUpAt = now;

      const entries = this.#batch.entries.sort(byPosition);
      this.#batch = { entries: [], lines: 0, bytes: 0 };
      const { size } = this.#notices;
      const hasNotices = size !== sentNotices && (size > 0 || now - start >= NOTICES_AFTER);
      if (hasNotices) sentNotices = size;
      if (entries.length > 0 || hasNotices) {
        const tasks = tasksIn(entries, this.#request.query, mirror.state);
        const part = { entries, tasks, ...(hasNotices && { notices: [...this.#notices] }) };
        if (!this.#channel.write(part)) await drained(this.#channel);
        this.#forgetRemovedTasks(tasks.map(({ id }) => id));
      }
      for (const listener of this.#awaitingRoom.splice(0)) listener();
    }
  }

  /** Bounds memory use: a job may get a new task every minute, for as long as the tab is open. */
  #forgetRemovedTasks(busy: readonly string[]): void {
    const { tasks } = this.#context.mirror.state;
    for (const id of this.#last.keys()) {
      if (tasks.get(id) || busy.includes(id)) continue;
      this.#last.delete(id);
      this.#readings.delete(id);
    }
  }
}
