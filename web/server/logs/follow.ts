/**
 * Streams new log lines from the engines, and new events of the cluster's history, to a browser tab. They are batched
 * at a rate that the tab can display.
 * The `source` is the task, service or stack whose log is shown. A position (`at`) is a timestamp with a tie-breaker,
 * and sorts as text. `mirror` is the server's cache of the cluster state.
 */
import { sleep, type Millis } from '../../../lib/clock.js';
import { ignoreCodes } from '../../../lib/errors.js';
import type { LogLine as StoredLine } from '../../../proto/gen/swarm/v1/LogLine.js';
import type { ServiceLogsResponse } from '../../../proto/gen/swarm/v1/ServiceLogsResponse.js';
import {
  compareByPosition,
  isSearch,
  getPositionTime,
  type LogEntry,
  type LogFollowRequest,
  type LogLine,
  type LogChunk,
  type LogEntryPosition,
} from '../../protocol/logs.js';
import { createLogMasker, type WebUiCallContext } from '../context.js';
import { waitForDrain, type CallChannel } from '../call-handler.js';
import { readEvents, LinePositioner } from './entries.js';
import { followSearch } from './follow-search.js';
import { NOTICES_MAX } from './search.js';
import { describeLogTask, toLogsTarget, listSourceServices, TAIL_MIN, computeTail, listLogTasks } from './source.js';

const BATCH_INTERVAL_MS: Millis = 100;
/** Reading pauses when a batch reaches either limit. */
const [BATCH_LINES, BATCH_BYTES] = [1_000, 256 * 1024];
/** If every batch has been full for this long, the stream skips ahead to the present. */
export const LAG_MAX_MS: Millis = 10_000;
const EVENTS_MAX = 200;
/**
 * Notices are messages that tell the user why lines are missing. After a reconnect, the tab keeps its old notices until
 * it gets a new list. An empty list is sent only after this time, so that the managers can repeat the notices first.
 */
const NOTICE_GRACE_MS: Millis = 3_000;
const RETRY_DELAY_MS: Millis = 1_000;

export async function followLog(
  request: LogFollowRequest,
  context: WebUiCallContext,
  channel: CallChannel<LogChunk>,
): Promise<void> {
  await context.mirror.waitUntilLoaded(context.call.signal);
  await (isSearch(request.query)
    ? followSearch(request, context, channel)
    : new LogFollower(request, context, channel).run());
}

/** The state of one task within one log stream from the managers. */
interface TaskStreamState {
  positioner: LinePositioner;
  /**
   * The position of the last line that the tab had before this stream. Lines up to it are skipped. Undefined once the
   * stream has passed it.
   */
  resumeAfter: LogEntryPosition | undefined;
}

class LogFollower {
  readonly #request: LogFollowRequest;
  readonly #context: WebUiCallContext;
  readonly #channel: CallChannel<LogChunk>;
  readonly #lastPositions: Map<string, LogEntryPosition>;
  readonly #notices = new Set<string>();
  #taskStates = new Map<string, TaskStreamState>();
  #batch = { entries: [] as LogEntry[], lines: 0, bytes: 0 };
  #drainListeners: (() => void)[] = [];
  #skipAhead = new AbortController();

  constructor(request: LogFollowRequest, context: WebUiCallContext, channel: CallChannel<LogChunk>) {
    this.#request = request;
    this.#context = context;
    this.#channel = channel;
    this.#lastPositions = new Map(request.known.map(({ task, at }) => [task, at]));
  }

  /** Rejects when the call is cancelled, or the managers fail. */
  async run(): Promise<void> {
    const { source } = this.#request.query;
    const { mirror } = this.#context;
    const hasLines = (id: string): boolean => this.#lastPositions.has(id) || mirror.state.tasks.get(id) !== undefined;
    const query = { source, since: this.#since, limit: EVENTS_MAX, follow: true, hasLines };
    await Promise.all([
      readEvents(this.#context, query, (_, event) => event && this.#addEvent(event)),
      this.#readLines(),
      this.#sendBatches(),
    ]);
  }

  get #since(): string {
    return getPositionTime(this.#request.from ?? this.#request.query.since);
  }
  get #isFull(): boolean {
    return this.#batch.lines >= BATCH_LINES || this.#batch.bytes >= BATCH_BYTES;
  }

  async #readLines(): Promise<void> {
    const { source } = this.#request.query;
    const { mirror, clock, call } = this.#context;
    // The first stream requests many past lines (`tail`), so that it reaches back to the last line that the tab has.
    // Later streams request only a few.
    for (let tail = computeTail(source, mirror.state); ; tail = TAIL_MIN) {
      this.#skipAhead = new AbortController();
      if (listSourceServices(source, mirror.state).length > 0) await this.#readStream(tail);
      if (this.#skipAhead.signal.aborted) continue;
      if (source.kind === 'task') return;
      await sleep(clock, RETRY_DELAY_MS, call.signal); // the source was removed, but may be deployed again
    }
  }

  async #readStream(tail: number): Promise<void> {
    const { source, of } = this.#request.query;
    const { cluster, call } = this.#context;
    const signal = AbortSignal.any([call.signal, this.#skipAhead.signal]);
    this.#taskStates = new Map();
    const masker = createLogMasker(this.#context);
    const write = ({ lines = [], notice = '' }: Partial<ServiceLogsResponse>): boolean => {
      if (signal.aborted) return true;
      if (notice !== '' && this.#notices.size < NOTICES_MAX) this.#notices.add(notice);
      for (const line of lines) this.#addLine(line);
      return !this.#isFull;
    };
    await cluster
      .serviceLogs(
        {
          ...toLogsTarget(source),
          options: { follow: true, tail, since: this.#since, stdout: of !== 'stderr', stderr: true },
        },
        { ...call, signal },
        {
          write: (message) => write(masker.maskResponse(message as Partial<ServiceLogsResponse>)),
          onDrain: (listener) => this.#drainListeners.push(listener),
        },
      )
      .catch(ignoreCodes('NOT_FOUND'));
  }

  #addLine(stored: StoredLine): void {
    const id = stored.task_id;
    const isFirst = !this.#taskStates.has(id);
    const taskState = this.#taskStates.get(id) ?? {
      positioner: new LinePositioner(),
      resumeAfter: this.#lastPositions.get(id),
    };
    if (isFirst) this.#taskStates.set(id, taskState);
    const line = taskState.positioner.next(stored);
    if (taskState.resumeAfter !== undefined) {
      if (line.at <= taskState.resumeAfter) return;
      if (isFirst) this.#addGap(line);
      taskState.resumeAfter = undefined;
    }
    this.#lastPositions.set(id, line.at);
    this.#batch.entries.push(line);
    this.#batch.lines++;
    this.#batch.bytes += stored.data.length;
  }

  /** Tells the user that lines are missing, when a task's new stream begins after the last line that the tab has. */
  #addGap({ task, at }: LogLine): void {
    const { name } = describeLogTask(task, this.#request.query, this.#context.mirror.state);
    const text = `some lines of ${name} are left out here, since they arrived faster than the web UI could load them`;
    this.#addEvent({ is: 'event', at: `${getPositionTime(at)} !${task}`, tone: 'gap', text });
  }

  /** Events are dropped beyond a limit, so that they do not pile up for a tab that has stopped reading. */
  #addEvent(event: LogEntry): void {
    if (this.#batch.entries.length - this.#batch.lines < BATCH_LINES) this.#batch.entries.push(event);
  }

  async #sendBatches(): Promise<never> {
    const { clock, call, mirror } = this.#context;
    const start = clock.monotonic();
    let caughtUpAt = start;
    let sentNoticeCount: number | undefined;
    for (;;) {
      await sleep(clock, BATCH_INTERVAL_MS, call.signal);
      const now = clock.monotonic();
      if (this.#isFull && now - caughtUpAt >= LAG_MAX_MS) this.#skipAhead.abort();
      if (!this.#isFull || this.#skipAhead.signal.aborted) caughtUpAt = now;

      const entries = this.#batch.entries.sort(compareByPosition);
      this.#batch = { entries: [], lines: 0, bytes: 0 };
      const { size: noticeCount } = this.#notices;
      const hasNotices = noticeCount !== sentNoticeCount && (noticeCount > 0 || now - start >= NOTICE_GRACE_MS);
      if (hasNotices) sentNoticeCount = noticeCount;
      if (entries.length > 0 || hasNotices) {
        const tasks = listLogTasks(entries, this.#request.query, mirror.state);
        const chunk = { entries, tasks, ...(hasNotices && { notices: [...this.#notices] }) };
        if (!this.#channel.write(chunk)) await waitForDrain(this.#channel);
        this.#forgetRemovedTasks(tasks.map(({ id }) => id));
      }
      for (const listener of this.#drainListeners.splice(0)) listener();
    }
  }

  /** Bounds memory use: a job may get a new task every minute, for as long as the tab is open. */
  #forgetRemovedTasks(activeTaskIds: readonly string[]): void {
    const { tasks } = this.#context.mirror.state;
    for (const id of this.#lastPositions.keys()) {
      if (tasks.get(id) || activeTaskIds.includes(id)) continue;
      this.#lastPositions.delete(id);
      this.#taskStates.delete(id);
    }
  }
}
