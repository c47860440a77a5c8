/**
 * Merges the log lines of a stack, a service or one task, for each reader (a client of `swarm logs`).
 *
 * Owns: the open log streams of its readers.
 * Watches: the services or the task that a reader follows.
 * Never: stores lines, or reads faster than its reader.
 */
import { sleep, type Millis } from '../../../lib/clock.js';
import { hasCode, messageOf } from '../../../lib/errors.js';
import type { Sink } from '../../../model/cluster-api.js';
import { taskName } from '../../../model/task/name.js';
import { isAtLeast } from '../../../model/task/state.js';
import type { LogOptions } from '../../../proto/gen/swarm/v1/LogOptions.js';
import type { SearchLogsRequest } from '../../../proto/gen/swarm/v1/SearchLogsRequest.js';
import type { SearchLogsResponse } from '../../../proto/gen/swarm/v1/SearchLogsResponse.js';
import type { ServiceLogsResponseInput } from '../../../proto/gen/swarm/v1/ServiceLogsResponse.js';
import type { Task } from '../../../proto/types.js';
import { Readers, type LogClients, type Reader } from './readers.js';
import { searchOf } from './search/request.js';
import { Searching, type SearchSource } from './search/searching.js';
import { concerns, servicesOf, tasksOf, type LogSelector } from './selector.js';
import { mayHaveLines, pastLines, type LineSource } from './task-lines.js';

const RETRY: Millis = 1_000;

export class MergedLogs {
  readonly #source: SearchSource;
  readonly #readers = new Readers();

  constructor(source: SearchSource) {
    this.#source = source;
  }

  /**
   * Sends the lines until `signal` is aborted or no more can come. Without follow, that is after the existing lines.
   * With follow, it is when the services or the task are gone. Throws LIMIT_REACHED, CANCELLED.
   */
  send(
    selector: LogSelector,
    options: LogOptions,
    sink: Sink<ServiceLogsResponseInput>,
    signal: AbortSignal,
    clients: LogClients = 'administrators',
  ): Promise<void> {
    return this.#readers.serve({ sink, signal, clients }, (reader) =>
      new Reading(this.#source, { selector, options, ...reader }).run(),
    );
  }

  /**
   * Searches the lines that the nodes keep. Throws the errors of `parseSearchRequest` and `LogSearchRun`, and
   * CANCELLED.
   */
  search(
    request: SearchLogsRequest,
    sink: Sink<SearchLogsResponse>,
    signal: AbortSignal,
    clients: LogClients = 'administrators',
  ): Promise<void> {
    return this.#readers.serve({ sink, signal, clients }, (reader) =>
      new Searching(this.#source, searchOf(request), reader).run(),
    );
  }

  /** Ends all readers with an error. */
  close(): void {
    this.#readers.close();
  }
}

interface Wanted extends Reader<ServiceLogsResponseInput> {
  selector: LogSelector;
  options: LogOptions;
}

/** The log streams of one reader. */
class Reading {
  readonly #source: LineSource;
  readonly #wanted: Wanted;
  /** Tasks whose lines were requested. */
  readonly #asked = new Set<string>();
  /** Unreachable nodes that the reader has had a notice about. */
  readonly #away = new Set<string>();
  /** Notices about tasks whose lines cannot be read. Successive tasks in a slot have the same name. */
  readonly #refusals = new Set<string>();
  #open = 0;
  #end: (error?: Error) => void = () => undefined;

  constructor(source: LineSource, wanted: Wanted) {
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
      // `tail` only applies to existing lines: the reader gets all lines of a task that starts later.
      if (options.follow && concerns(commit, selector, this.#source.store.view)) this.#look({ ...options, tail: -1 });
    });
    this.#look(options);
    try {
      await ended;
    } finally {
      unwatch();
    }
  }

  /** Starts to read the selected tasks that are not being read yet. */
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
    const release = this.#wanted.connections?.take();
    await this.#readToEnd(task, options).finally(release);
  }

  /** With follow, waits for a node that is unreachable, and then continues after the last line. */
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
        this.#away.add(node); // before the await: the node's other tasks fail in the same tick
        if (isNews) await this.#wanted.put({ notice: `${messageOf(error)}; ${rest}` });
      }
      if (!options.follow) return;
      await sleep(clock, RETRY, signal);
      if (!store.view.tasks.get(task.id)) return;
    }
  }

  async #refuse(refusal: { notice: string; is_removed: boolean }): Promise<void> {
    if (this.#refusals.has(refusal.notice)) return;
    this.#refusals.add(refusal.notice);
    await this.#wanted.put(refusal);
  }

  async #read(task: Task, options: LogOptions, seen: { at: string }): Promise<void> {
    const before = seen.at;
    const query = before === '' ? options : { ...options, since: before, tail: -1 };
    const { signal } = this.#wanted;
    const parts = query.follow
      ? this.#source.lines.read(task, query, signal)
      : pastLines(this.#source, task, query, signal);
    for await (const lines of parts) {
      this.#away.delete(task.node_id);
      const fresh = lines.filter(({ timestamp }) => before === '' || timestamp > before); // `since` is inclusive
      seen.at = fresh.at(-1)?.timestamp ?? seen.at;
      if (fresh.length > 0)
        await this.#wanted.put({ lines: fresh.map((line) => ({ ...line, task_id: task.id, node_id: task.node_id })) });
    }
  }
}
