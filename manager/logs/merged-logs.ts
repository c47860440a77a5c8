/**
 * Merges the log lines of a stack, a service or one task, for each reader.
 *
 * Owns: the open log streams of its readers. Watches: the services or the task that a reader follows. Never: keeps lines,
 * sorts lines of different tasks, or reads faster than its reader.
 */
import { setMaxListeners } from 'node:events';
import type { Sink } from '../../model/cluster-api.js';
import { sleep, type Clock, type Millis } from '../../lib/clock.js';
import type { EngineLogLine } from '../../engine/streams/logs.js';
import { hasCode, messageOf, swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { connectionsMax } from '../../lib/open-files.js';
import type { LogOptions } from '../../proto/gen/swarm/v1/LogOptions.js';
import type { ServiceLogsResponseInput } from '../../proto/gen/swarm/v1/ServiceLogsResponse.js';
import { isAtLeast } from '../../model/task/state.js';
import type { Task } from '../../proto/types.js';
import { taskName } from '../../model/task/name.js';
import type { Store } from '../store/types.js';
import { Quota } from './quota.js';
import { concerns, servicesOf, tasksOf, type LogSelector } from './selector.js';
import { away, type TaskLines } from './task-lines.js';

/** `readers`: clients of the read-only socket, and workers. They cannot use up what administrators need. */
export type LogClients = 'administrators' | 'readers';

interface Source {
  store: Store;
  clock: Clock;
  lines: TaskLines;
}

/** Without follow, a node that sends nothing for this long is skipped. */
const SILENCE_MAX: Millis = 30_000;
const RETRY: Millis = 1_000;

export class MergedLogs {
  readonly #source: Source;
  /** One for each reader. */
  readonly #open = new Set<AbortController>();
  readonly #quotas: Record<LogClients, { requests: Quota; tasks?: Quota }> = {
    administrators: { requests: new Quota('the number of log requests', limits.log_readers_max) },
    readers: {
      requests: new Quota('the number of log requests of read-only clients', limits.reader_log_requests_max),
      tasks: new Quota('the number of tasks whose logs read-only clients read', connectionsMax('readerTaskLogs')),
    },
  };

  constructor(source: Source) {
    this.#source = source;
  }

  /**
   * Sends the lines until `signal` is aborted or no more can come. Without follow, that is after the existing lines.
   * With follow, it is when the services or the task are gone. Throws LIMIT_REACHED, CANCELLED.
   */
  async send(
    selector: LogSelector,
    options: LogOptions,
    reader: Sink<ServiceLogsResponseInput>,
    signal: AbortSignal,
    clients: LogClients = 'administrators',
  ): Promise<void> {
    if (signal.aborted) return;
    const { requests, tasks } = this.#quotas[clients];
    const release = requests.take();
    const over = new AbortController();
    setMaxListeners(0, over.signal); // each task adds a few
    const leave = (): void => over.abort();
    signal.addEventListener('abort', leave, { once: true });
    this.#open.add(over);
    try {
      await new Reading(this.#source, { selector, options, reader, signal: over.signal, tasks }).run();
      if (hasCode(over.signal.reason, 'CANCELLED')) throw over.signal.reason;
    } finally {
      over.abort(); // closes the streams that are still open
      this.#open.delete(over);
      release();
      signal.removeEventListener('abort', leave);
    }
  }

  /** Ends all readers with an error. */
  close(): void {
    for (const over of this.#open) over.abort(swarmError('CANCELLED', { why: 'the manager on this node has stopped' }));
  }
}

interface Wanted {
  selector: LogSelector;
  options: LogOptions;
  reader: Sink<ServiceLogsResponseInput>;
  signal: AbortSignal;
  /** Limits the tasks that are read at the same time. */
  tasks: Quota | undefined;
}

/** The log streams of one reader. */
class Reading {
  readonly #source: Source;
  readonly #wanted: Wanted;
  /** Tasks whose lines were requested. */
  readonly #asked = new Set<string>();
  /** Unreachable nodes that the reader has had a notice about. */
  readonly #away = new Set<string>();
  /** Notices about tasks whose lines cannot be read. Successive tasks in a slot have the same name. */
  readonly #refusals = new Set<string>();
  #open = 0;
  #full: Promise<void> | undefined;
  #end: (error?: Error) => void = () => undefined;

  constructor(source: Source, wanted: Wanted) {
    this.#source = source;
    this.#wanted = wanted;
  }

  async run(): Promise<void> {
    const { signal, selector, options } = this.#wanted;
    const ended = new Promise<void>((resolve, reject) => {
      this.#end = (error) => (error ? reject(error) : resolve());
    });
    signal.addEventListener('abort', () => this.#end(), { once: true });
    const unwatch = this.#source.store.watch((commit) => {
      // `tail` applies to the past: of a task that starts later, the reader gets all lines.
      if (options.follow && concerns(commit, selector, this.#source.store.view)) this.#look({ ...options, tail: -1 });
    });
    this.#look(options);
    try {
      await ended;
    } finally {
      unwatch();
    }
  }

  /** Starts to read the tasks that are new. */
  #look(options: LogOptions): void {
    const { view } = this.#source.store;
    for (const task of tasksOf(view, this.#wanted.selector)) {
      if (this.#asked.has(task.id) || !mayHaveLines(task)) continue;
      this.#asked.add(task.id);
      this.#open++;
      this.#follow(task, options).then(
        () => {
          this.#open--;
          this.#endIfOver();
        },
        (error: Error) => this.#end(error),
      );
    }
    for (const id of this.#asked) if (!view.tasks.get(id)) this.#asked.delete(id);
    this.#endIfOver();
  }

  #endIfOver(): void {
    const { selector, options } = this.#wanted;
    const { view } = this.#source.store;
    const mayGrow =
      'taskId' in selector
        ? view.tasks.get(selector.taskId) !== undefined && !this.#asked.has(selector.taskId)
        : servicesOf(view, selector).length > 0;
    if (this.#open === 0 && !(options.follow && mayGrow)) this.#end();
  }

  /** Reads a task to its end. Throws LIMIT_REACHED. */
  async #follow(task: Task, options: LogOptions): Promise<void> {
    const release = this.#wanted.tasks?.take();
    await this.#readToEnd(task, options).finally(release);
  }

  /** With follow, it waits for a node that is away and continues after the last line. */
  async #readToEnd(task: Task, options: LogOptions): Promise<void> {
    const { signal } = this.#wanted;
    const { store, clock } = this.#source;
    const seen = { at: '' };
    for (;;) {
      // For a container that has not started yet, the engine ends the stream at once.
      const isEarly = options.follow && !isAtLeast((store.view.tasks.get(task.id) ?? task).status.state, 'running');
      try {
        await this.#read(task, options, seen);
        if (!isEarly || signal.aborted) return;
      } catch (error) {
        if (signal.aborted) return;
        const { node_id: node } = task;
        const is_removed = hasCode(error, 'LOG_REMOVED');
        if (is_removed || hasCode(error, 'ENGINE_REFUSED'))
          return await this.#refuse({ notice: `${taskName(task)}: ${messageOf(error)}`, is_removed });
        const rest = options.follow ? 'its lines follow when it is back' : 'lines may be missing';
        const isNews = !this.#away.has(node);
        this.#away.add(node); // before the wait, since its other tasks fail in the same turn
        if (isNews) await this.#put({ notice: `${messageOf(error)}; ${rest}` });
      }
      if (!options.follow) return;
      await sleep(clock, RETRY, signal);
      if (!store.view.tasks.get(task.id)) return;
    }
  }

  async #refuse(refusal: { notice: string; is_removed: boolean }): Promise<void> {
    if (this.#refusals.has(refusal.notice)) return;
    this.#refusals.add(refusal.notice);
    await this.#put(refusal);
  }

  async #read(task: Task, options: LogOptions, seen: { at: string }): Promise<void> {
    const before = seen.at;
    const query = before === '' ? options : { ...options, since: before, tail: -1 };
    for await (const lines of this.#partsOf(task, query)) {
      this.#away.delete(task.node_id);
      const fresh = lines.filter(({ timestamp }) => before === '' || timestamp > before); // `since` is inclusive
      seen.at = fresh.at(-1)?.timestamp ?? seen.at;
      if (fresh.length > 0)
        await this.#put({ lines: fresh.map((line) => ({ ...line, task_id: task.id, node_id: task.node_id })) });
    }
  }

  /** Reads the lines in parts. Without follow, the node must send something from time to time. */
  async *#partsOf(task: Task, options: LogOptions): AsyncIterable<EngineLogLine[]> {
    const { clock, lines, store } = this.#source;
    const { signal } = this.#wanted;
    if (options.follow) {
      yield* lines.read(task, options, signal);
      return;
    }
    const silent = new AbortController();
    const late = (): void => silent.abort(away(store.view, task.node_id, 'no answer'));
    const parts = lines.read(task, options, AbortSignal.any([signal, silent.signal]))[Symbol.asyncIterator]();
    try {
      for (;;) {
        const cancel = clock.after(SILENCE_MAX, late);
        const next = await parts.next().finally(cancel);
        silent.signal.throwIfAborted();
        if (next.done) return;
        yield next.value;
      }
    } catch (error) {
      throw silent.signal.aborted ? silent.signal.reason : error;
    } finally {
      await parts.return?.();
    }
  }

  /** Sends a message. Resolves when the reader accepts more. */
  async #put(message: ServiceLogsResponseInput): Promise<void> {
    const { reader, signal } = this.#wanted;
    while (this.#full) await this.#full;
    if (signal.aborted || reader.write(message)) return;
    await (this.#full = new Promise((resolve) => {
      const go = (): void => {
        this.#full = undefined;
        signal.removeEventListener('abort', go);
        resolve();
      };
      reader.onDrain(go);
      signal.addEventListener('abort', go, { once: true }); // a reader that has left accepts nothing
    }));
  }
}

/** A container whose health check has not passed yet runs, but its task is still `starting`. */
const mayHaveLines = ({ status: { state, container_status: container } }: Task): boolean =>
  isAtLeast(state, 'running') || (state === 'starting' && container !== null);
