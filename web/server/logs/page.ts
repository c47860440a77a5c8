/** Reads the entries before or after a position. Each task is read by itself, so each read can stop when it has enough. */
import type { Cancel, Millis } from '../../../lib/clock.js';
import { hasCode, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import type { LogOptions } from '../../../proto/gen/swarm/v1/LogOptions.js';
import type { ServiceLogsResponse } from '../../../proto/gen/swarm/v1/ServiceLogsResponse.js';
import type { Task } from '../../../proto/types.js';
import { timeOf, type LogLine, type LogPage, type LogPageRequest, type Position } from '../../protocol/logs.js';
import type { Context } from '../context.js';
import { readEvents, TaskLines } from './entries.js';
import { justAfter, Nearest, PAGE_ENTRIES_MAX } from './nearest.js';
import { servicesOf, subjectOf, tasksIn, tasksOf } from './source.js';

const READS_AT_ONCE = 8;
/** The lines that are wanted of all tasks together, and at least of each. */
const [LINES, TASK_LINES_MIN] = [4 * PAGE_ENTRIES_MAX, 50];
const EVENTS_MAX = 200;
const TAIL_GROWTH = 4;
/** The first page does not wait longer for a node. The lines come with the new ones, if the node answers after all. */
const PATIENCE: Millis = 4_000;

/** Engines store a long line as several records, and `tail` counts those. Podman's are the smallest. */
const RECORD_BYTES_MIN = 8_000;
const recordsOf = (bytes: number): number =>
  bytes >= limits.log_line_bytes_max ? Infinity : 1 + Math.floor(bytes / RECORD_BYTES_MIN);

/** Throws NOT_FOUND if neither the state nor the timeline knows the source. */
export async function readPage(request: LogPageRequest, context: Context): Promise<LogPage> {
  await context.mirror.loaded(context.call.signal);
  const { source, from } = request;
  const { state } = context.mirror;
  const page = await new PageReading(request, context).run();
  if (from === null && page.entries.length === 0 && servicesOf(source, state).length === 0) {
    if (source.kind === 'service') state.serviceNamed(source.name); // its error suggests a name
    throw swarmError('NOT_FOUND', { kind: source.kind, ref: source.name });
  }
  return { ...page, tasks: tasksIn(page.entries, source, state), subject: subjectOf(source, state) };
}

class PageReading {
  readonly #request: LogPageRequest;
  readonly #context: Context;
  readonly #nearest: Nearest;
  readonly #tasks: Task[];
  readonly #share: number;
  readonly #notices = new Set<string>();
  /** The tasks whose logs were read without trouble. */
  readonly #read: Set<string>;
  readonly #silentNodes = new Set<string>();

  constructor(request: LogPageRequest, context: Context) {
    this.#request = request;
    this.#context = context;
    this.#nearest = new Nearest(request.toward, request.from);
    this.#tasks = tasksOf(request.source, context.mirror.state);
    this.#read = new Set(this.#tasks.map(({ id }) => id));
    this.#share = Math.min(PAGE_ENTRIES_MAX, Math.max(TASK_LINES_MIN, Math.ceil(LINES / this.#tasks.length)));
  }

  async run(): Promise<Pick<LogPage, 'entries' | 'edge' | 'notices'>> {
    const waiting = this.#tasks.values();
    const work = async (): Promise<void> => {
      for (const task of waiting) await (this.#request.toward === 'earlier' ? this.#earlier(task) : this.#later(task));
    };
    await Promise.all(Array.from({ length: READS_AT_ONCE }, work));
    await this.#events();
    return { ...this.#nearest.page(), notices: [...this.#notices] };
  }

  /** Engines count lines only from the end, so this asks for ever longer ends until one reaches back far enough. */
  async #earlier(task: Task): Promise<void> {
    let lastFirst: Position | undefined;
    for (let tail = this.#share; ; tail *= TAIL_GROWTH) {
      const seen: { first?: Position; useful: number; behind: number } = { useful: 0, behind: 0 };
      const records = await this.#readTask(task, { tail, since: '' }, (line) => {
        seen.first ??= line.at;
        this.#nearest.add(line);
        if (!this.#nearest.isAhead(line.at)) return ++seen.behind < this.#share;
        if (timeOf(line.at) !== timeOf(seen.first)) seen.useful++;
        return true;
      });
      const isWhole = seen.first === lastFirst || (seen.behind < this.#share && records < tail);
      if (isWhole || seen.first === undefined) return;
      // The tail may have begun among lines of the same time, and then their positions are wrong.
      if (seen.useful >= this.#share / 2 || this.#nearest.isBeyond(seen.first))
        return this.#nearest.endAt(justAfter(timeOf(seen.first)));
      lastFirst = seen.first;
    }
  }

  async #later(task: Task): Promise<void> {
    const { from } = this.#request;
    if (from === null) return;
    let count = 0;
    await this.#readTask(task, { tail: -1, since: timeOf(from) }, (line) => {
      if (this.#nearest.isAhead(line.at) && ++count > this.#share) this.#nearest.endAt(line.at);
      this.#nearest.add(line);
      return count <= this.#share && !this.#nearest.isBeyond(line.at);
    });
  }

  /** Reads until `take` returns false. Returns how many records of the engine these lines were at most. */
  async #readTask(task: Task, range: Pick<LogOptions, 'tail' | 'since'>, take: (line: LogLine) => boolean) {
    const { cluster, call, clock, mirror } = this.#context;
    const enough = new AbortController();
    const lines = new TaskLines();
    let records = 0;
    const fail = (notice: string): void => {
      this.#notices.add(notice);
      this.#read.delete(task.id);
    };
    const giveUp = (): void => {
      fail(`node ${mirror.state.nameOfNode(task.node_id)} is slow to answer; lines may be missing`);
      this.#silentNodes.add(task.node_id);
      enough.abort();
    };
    if (this.#silentNodes.has(task.node_id)) giveUp();
    const stopWaiting: Cancel | undefined = this.#request.from === null ? clock.after(PATIENCE, giveUp) : undefined;
    const write = ({ lines: stored = [], notice = '' }: Partial<ServiceLogsResponse>): boolean => {
      stopWaiting?.();
      if (notice !== '') fail(notice);
      for (const line of stored) {
        if (enough.signal.aborted) break;
        records += recordsOf(line.data.length);
        if (!take(lines.next(line))) enough.abort();
      }
      return true;
    };
    try {
      call.signal.throwIfAborted();
      await cluster.serviceLogs(
        { ref: task.id, stack: null, options: { ...range, follow: false, stdout: true, stderr: true } },
        { ...call, signal: AbortSignal.any([call.signal, enough.signal]) },
        { write: (message) => write(message as Partial<ServiceLogsResponse>), onDrain: (listener) => listener() },
      );
    } catch (error) {
      if (hasCode(error, 'NOT_FOUND')) this.#read.delete(task.id);
      else if (!enough.signal.aborted) throw error;
    } finally {
      stopWaiting?.();
    }
    return records;
  }

  async #events(): Promise<void> {
    const { source, toward, from } = this.#request;
    const { call } = this.#context;
    const time = from === null ? '' : timeOf(from);
    const range = toward === 'earlier' ? { until: time, limit: EVENTS_MAX } : { since: time };
    const enough = new AbortController();
    const found: Position[] = [];
    await readEvents(
      { ...this.#context, call: { ...call, signal: AbortSignal.any([call.signal, enough.signal]) } },
      { source, ...range, hasLines: (id) => this.#read.has(id) },
      (at, event) => {
        if (event) this.#nearest.add(event);
        if (found.push(at) !== EVENTS_MAX) return;
        const edge = toward === 'earlier' ? (found[0] ?? at) : at;
        if (this.#nearest.isAhead(edge)) this.#nearest.endAt(edge);
        enough.abort();
      },
    ).catch((error: unknown) => {
      if (!enough.signal.aborted) throw error;
    });
  }
}
