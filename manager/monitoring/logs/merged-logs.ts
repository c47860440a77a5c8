/**
 * Merges the log lines of a stack, a service or one task, for each reader (a client of `swarm logs`).
 *
 * Owns: the open log streams of its readers.
 * Watches: the services or the task that a reader follows.
 * Never: stores lines, or reads faster than its reader.
 */
import { sleep, type Millis } from '../../../lib/clock.js';
import { getErrorMessage, hasCode } from '../../../lib/errors.js';
import type { StreamSink } from '../../../model/cluster-api.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { formatTaskName } from '../../../model/task/name.js';
import { isAtLeast } from '../../../model/task/state.js';
import type { LogOptions } from '../../../proto/gen/swarm/v1/LogOptions.js';
import type { SearchLogsRequest } from '../../../proto/gen/swarm/v1/SearchLogsRequest.js';
import type { SearchLogsResponse } from '../../../proto/gen/swarm/v1/SearchLogsResponse.js';
import type { ServiceLogsResponseInput } from '../../../proto/gen/swarm/v1/ServiceLogsResponse.js';
import type { StackSelector } from '../../../proto/gen/swarm/v1/StackSelector.js';
import type { Service, Task } from '../../../proto/types.js';
import type { Commit, StoreView } from '../../store/types.js';
import { LogReaderRegistry, type LogClientClass, type LogReader } from './readers.js';
import { parseSearchRequest } from '../../../model/logs/search-request.js';
import { LogSearchRun, type LogSearchDependencies } from './search/search-run.js';
import { mayHaveLines, readExistingLines, type LogReadDependencies } from './task-lines.js';

const RETRY_DELAY: Millis = 1_000;

/** Selects the tasks whose log lines a client wants. */
export type LogSelector = ServicesSelector | { taskId: string };
type ServicesSelector = { serviceId: string } | { stack: StackSelector };

export class LogBroker {
  readonly #dependencies: LogSearchDependencies;
  readonly #readers = new LogReaderRegistry();

  constructor(dependencies: LogSearchDependencies) {
    this.#dependencies = dependencies;
  }

  /**
   * Sends the lines until `signal` is aborted or no more can come. Without `follow`, it ends after the existing lines.
   * With `follow`, it ends when the services or the task are gone. `clients` selects the quota: administrators and less
   * privileged users each have their own. Throws LIMIT_REACHED, CANCELLED.
   */
  stream(
    selector: LogSelector,
    options: LogOptions,
    sink: StreamSink<ServiceLogsResponseInput>,
    signal: AbortSignal,
    clients: LogClientClass = 'administrators',
  ): Promise<void> {
    return this.#readers.serve({ sink, signal, clients }, (reader) =>
      new MergedLogStream(this.#dependencies, { selector, options, ...reader }).run(),
    );
  }

  /**
   * Searches the lines that the nodes have archived on their disks. Throws the errors of `parseSearchRequest` and
   * `LogSearchRun`, and CANCELLED.
   */
  search(
    request: SearchLogsRequest,
    sink: StreamSink<SearchLogsResponse>,
    signal: AbortSignal,
    clients: LogClientClass = 'administrators',
  ): Promise<void> {
    return this.#readers.serve({ sink, signal, clients }, (reader) =>
      new LogSearchRun(this.#dependencies, parseSearchRequest(request), reader).run(),
    );
  }

  /** Ends all readers with an error. */
  close(): void {
    this.#readers.close();
  }
}

interface LogSubscription extends LogReader<ServiceLogsResponseInput> {
  selector: LogSelector;
  options: LogOptions;
}

/** The log streams of one reader. */
class MergedLogStream {
  readonly #dependencies: LogReadDependencies;
  readonly #subscription: LogSubscription;
  /** Tasks whose lines were requested. */
  readonly #requestedTaskIds = new Set<string>();
  /** Unreachable nodes that the reader has had a notice about. */
  readonly #unreachableNodeIds = new Set<string>();
  /**
   * The notices already sent about tasks whose lines cannot be read. They are compared by text, because successive
   * tasks in a slot have the same name, and would repeat the notice.
   */
  readonly #sentNotices = new Set<string>();
  #openStreams = 0;
  #end: (error?: Error) => void = () => undefined;

  constructor(dependencies: LogReadDependencies, subscription: LogSubscription) {
    this.#dependencies = dependencies;
    this.#subscription = subscription;
  }

  async run(): Promise<void> {
    const { signal, selector, options } = this.#subscription;
    const ended = new Promise<void>((resolve, reject) => {
      this.#end = (error) => (error ? reject(error) : resolve());
    });
    signal.addEventListener('abort', () => this.#end(), { once: true });
    const unwatch = this.#dependencies.store.watch((commit) => {
      // `tail` only applies to existing lines: the reader gets all lines of a task that starts later (`tail: -1`).
      if (options.follow && affectsSelection(commit, selector, this.#dependencies.store.view))
        this.#readNewTasks({ ...options, tail: -1 });
    });
    this.#readNewTasks(options);
    try {
      await ended;
    } finally {
      unwatch();
    }
  }

  /** Starts to read the selected tasks that are not being read yet. */
  #readNewTasks(options: LogOptions): void {
    const { view } = this.#dependencies.store;
    for (const task of listSelectedTasks(view, this.#subscription.selector)) {
      if (this.#requestedTaskIds.has(task.id) || !mayHaveLines(task)) continue;
      this.#requestedTaskIds.add(task.id);
      this.#openStreams++;
      this.#readTask(task, options).then(
        () => {
          this.#openStreams--;
          this.#endIfDone();
        },
        (error: Error) => this.#end(error),
      );
    }
    for (const id of this.#requestedTaskIds) if (!view.tasks.get(id)) this.#requestedTaskIds.delete(id);
    this.#endIfDone();
  }

  #endIfDone(): void {
    const { selector, options } = this.#subscription;
    const { view } = this.#dependencies.store;
    const mayGetMoreTasks =
      'taskId' in selector
        ? view.tasks.get(selector.taskId) !== undefined && !this.#requestedTaskIds.has(selector.taskId)
        : listSelectedServices(view, selector).length > 0;
    if (this.#openStreams === 0 && !(options.follow && mayGetMoreTasks)) this.#end();
  }

  /** Reads a task to its end. Throws LIMIT_REACHED. */
  async #readTask(task: Task, options: LogOptions): Promise<void> {
    const release = this.#subscription.connections?.acquire();
    await this.#readToEnd(task, options).finally(release);
  }

  /** With follow, waits for a node that is unreachable, and then continues after the last line. */
  async #readToEnd(task: Task, options: LogOptions): Promise<void> {
    const { signal } = this.#subscription;
    const { store, clock } = this.#dependencies;
    const lastSeen = { at: '' };
    for (;;) {
      // For a container that has not started yet, the engine ends the stream at once.
      const isNotStarted =
        options.follow && !isAtLeast((store.view.tasks.get(task.id) ?? task).status.state, 'running');
      try {
        await this.#readOnce(task, options, lastSeen);
        if (!isNotStarted || signal.aborted) return;
      } catch (error) {
        if (signal.aborted) return;
        const { node_id: node } = task;
        const is_removed = hasCode(error, 'LOG_REMOVED');
        if (is_removed || hasCode(error, 'ENGINE_REFUSED'))
          return await this.#sendNoticeOnce({
            notice: `${formatTaskName(task)}: ${getErrorMessage(error)}`,
            is_removed,
          });
        const consequence = options.follow ? 'its lines follow when it is back' : 'lines may be missing';
        const isFirstFailure = !this.#unreachableNodeIds.has(node);
        this.#unreachableNodeIds.add(node); // before the await: the node's other tasks fail in the same tick
        if (isFirstFailure) await this.#subscription.send({ notice: `${getErrorMessage(error)}; ${consequence}` });
      }
      if (!options.follow) return;
      await sleep(clock, RETRY_DELAY, signal);
      if (!store.view.tasks.get(task.id)) return;
    }
  }

  async #sendNoticeOnce(refusal: { notice: string; is_removed: boolean }): Promise<void> {
    if (this.#sentNotices.has(refusal.notice)) return;
    this.#sentNotices.add(refusal.notice);
    await this.#subscription.send(refusal);
  }

  async #readOnce(task: Task, options: LogOptions, lastSeen: { at: string }): Promise<void> {
    const resumeAfter = lastSeen.at;
    const query = resumeAfter === '' ? options : { ...options, since: resumeAfter, tail: -1 };
    const { signal } = this.#subscription;
    const batches = query.follow
      ? this.#dependencies.logReader.read(task, query, signal)
      : readExistingLines(this.#dependencies, task, query, signal);
    for await (const lines of batches) {
      this.#unreachableNodeIds.delete(task.node_id);
      const newLines = lines.filter(({ timestamp }) => resumeAfter === '' || timestamp > resumeAfter); // `since` is inclusive
      lastSeen.at = newLines.at(-1)?.timestamp ?? lastSeen.at;
      if (newLines.length > 0)
        await this.#subscription.send({
          lines: newLines.map((line) => ({ ...line, task_id: task.id, node_id: task.node_id })),
        });
    }
  }
}

function listSelectedTasks(view: StoreView, selector: LogSelector): Task[] {
  if ('taskId' in selector) return [view.tasks.get(selector.taskId) ?? []].flat();
  const ids = 'serviceId' in selector ? [selector.serviceId] : listSelectedServices(view, selector).map(({ id }) => id);
  return ids.flatMap((id) => [...view.tasks.byService(id)]);
}

function listSelectedServices(view: StoreView, selector: ServicesSelector): Service[] {
  if ('serviceId' in selector) return [view.services.get(selector.serviceId) ?? []].flat();
  return [...view.services.values()].filter((service) => isServiceSelected(selector, service));
}

/**
 * Whether a commit of the cluster store may have changed the selected services or tasks. `reset` means that the store's
 * whole content was replaced.
 */
function affectsSelection({ events, reset }: Commit, selector: LogSelector, view: StoreView): boolean {
  if (reset) return true;
  return events.some(({ kind, object }) => {
    if ('taskId' in selector) return object.id === selector.taskId;
    const service = kind === 'task' ? view.services.get(object.service_id) : kind === 'service' ? object : undefined;
    return service !== undefined && isServiceSelected(selector, service);
  });
}

function isServiceSelected(selector: ServicesSelector, { id, spec }: Service): boolean {
  if ('serviceId' in selector) return id === selector.serviceId;
  const { name, service_names: names } = selector.stack;
  return spec.labels[STACK_LABEL] === name && (names.length === 0 || names.includes(spec.name));
}
