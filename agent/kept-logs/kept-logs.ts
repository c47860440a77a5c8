/**
 * Copies the logs of this node's tasks into an archive on disk, where they outlive their containers ("kept logs"), and
 * searches them for the managers. The managers send rules that say whose logs to keep. For each such container, a
 * `Tailer` follows the engine's log stream. A `KeptLogOrigin` describes the task that wrote a line, and a gap records a
 * period whose lines were lost.
 *
 * Keeping logs never fails a task, and delays nothing but the removal of a container.
 */
import type { FindLogRedaction } from '../../engine/proxy/redacted-logs.js';
import { redactLine, type EngineLogLine, type EngineLogQuery } from '../../engine/streams/logs.js';
import type { Cancel, Clock } from '../../lib/clock.js';
import type { OpenHistoryDb } from '../../lib/history/sealed-db.js';
import { ignoreHistoryUnavailable } from '../../lib/history/store.js';
import { limits } from '../../lib/limits.js';
import type { Log } from '../../lib/log.js';
import { resolvesWithin } from '../../lib/timeout.js';
import { STACK_LABEL } from '../../model/labels.js';
import { encodeSearchFrame } from '../../model/logs/calls.js';
import { FIRST_STAMP, parseLogStamp } from '../../lib/log-stamp.js';
import { isAtLeast, isTerminal } from '../../model/task/state.js';
import type { LogRules } from '../../proto/gen/swarm/v1/LogRules.js';
import type { Task } from '../../proto/types.js';
import type { ContainerDetails } from '../engine/engine.js';
import type { NodeCallHandlers } from '../server/calls.js';
import { LogArchive } from './archive.js';
import { computeStampRange, type KeptLine, type KeptLogOrigin } from './block.js';
import { createGap } from './eviction.js';
import { Tailer, normalizeTimestamps, type TailerDependencies } from './tailer.js';
import type { LogFileProbe } from './log-file.js';
import { shouldKeepLogs } from './rules.js';
import { LogSearcher, type LogSearcherDependencies, type TaskLogSource } from './searcher.js';

/**
 * What the host provides: access to the containers' log files, the archive's database (`openDb`), and the program of
 * the thread that matches search patterns.
 */
export interface LogHost extends LogFileProbe, Pick<LogSearcherDependencies, 'patternProgram'> {
  openDb: OpenHistoryDb;
}

export interface LogKeeperOptions
  extends LogHost, Pick<TailerDependencies, 'engine'>, Pick<LogSearcherDependencies, 'hostname'> {
  nodeId: string;
  findLogRedaction: FindLogRedaction;
  clock: Clock;
  log: Log;
}

/** The methods by which the agent reports changes of its tasks. */
export type TaskLogs = Pick<LogKeeper, 'updateTask' | 'resume' | 'flushBeforeRemoval' | 'forgetTask'>;

/**
 * How many blocks (the archive's unit of storage) of the reverse proxy's access log may be buffered in memory. Unlike a
 * container's log, those lines cannot be read again later.
 */
const REQUEST_BUFFER_BLOCKS = 8;

export class LogKeeper {
  readonly #options: LogKeeperOptions;
  /** The only way to the containers' lines, so that no sealed value is stored, or matched by a search. */
  readonly #engine: TailerDependencies['engine'];
  readonly #archive: LogArchive;
  readonly #searcher: LogSearcher;
  /** The containers of this node's tasks, by task id. */
  readonly #sources = new Map<string, TaskLogSource>();
  /** The ids of those containers that have stored variables. */
  readonly #containersWithVariables = new Set<string>();
  #cancelCheck: Cancel | undefined;
  #isClosed = false;

  constructor(options: LogKeeperOptions) {
    this.#options = options;
    const { engine } = options;
    this.#engine = {
      inspectContainer: (id) => engine.inspectContainer(id),
      logs: (id, ...rest) =>
        this.#containersWithVariables.has(id) ? this.#readRedacted(id, ...rest) : engine.logs(id, ...rest),
    };
    const origins = (): KeptLogOrigin[] => [...this.#sources.values()].map(({ origin }) => origin);
    this.#archive = new LogArchive({ ...options, origins });
    this.#searcher = new LogSearcher({
      ...options,
      engine: this.#engine,
      archive: this.#archive,
      sources: () => this.#sources.values(),
    });
  }

  /**
   * Handles the managers' remote calls. `download` streams a response to the manager. A purge deletes a service's lines
   * up to a given time.
   */
  readonly calls: NodeCallHandlers<'logs-search' | 'logs-purge'> = {
    'logs-search': async (request, { signal, download }) => {
      for await (const response of this.#searcher.run(request, signal)) await download(encodeSearchFrame(response));
      return {};
    },
    'logs-purge': async ({ purges }) => {
      await this.#archive.applyRules({ purges });
      return {};
    },
  };

  applyRules(rules: LogRules): void {
    const previousRules = this.#archive.rules;
    void ignoreHistoryUnavailable(this.#archive.applyRules(rules));
    for (const source of this.#sources.values()) {
      if (shouldKeepLogs(previousRules, source.origin) === shouldKeepLogs(rules, source.origin)) continue;
      source.tailer?.stop();
      source.tailer = this.#startTailer(source);
    }
  }

  /**
   * Called with each change of a task or its status. `container` is the task's container as last inspected, if known.
   */
  updateTask(task: Task, container?: Pick<ContainerDetails, 'state' | 'logPath' | 'tty'>): void {
    const { container_id: containerId = '', pid = 0 } = task.status.container_status ?? {};
    if (containerId === '' || (pid === 0 && !isAtLeast(task.status.state, 'running'))) return;
    const hasEnded = isTerminal(task.status.state);
    let source = this.#sources.get(task.id);
    if (!source) {
      const createdAt = parseLogStamp(task.created_at) ?? FIRST_STAMP;
      // A container has its log file only once it runs.
      const inspected = container?.state === 'running' ? container : undefined;
      source = { origin: toLogOrigin(task), containerId, createdAt, inspected, hasEnded, tailer: undefined };
      this.#sources.set(task.id, source);
      if (task.spec.container_spec.variables.length > 0) this.#containersWithVariables.add(containerId);
      source.tailer = this.#startTailer(source);
    }
    source.hasEnded = hasEnded;
    if (hasEnded) source.tailer?.handleContainerExit();
  }

  /** Called when the engine is reachable again, or the tasks' values have arrived, so that the tailers retry at once. */
  resume(): void {
    for (const { tailer } of this.#sources.values()) tailer?.wake();
  }

  /** Resolves when the container's last lines are on disk, or after a timeout. */
  async flushBeforeRemoval(containerId: string): Promise<void> {
    const tailer = this.#sources.values().find((source) => source.containerId === containerId)?.tailer;
    if (!tailer) return;
    await tailer.finish();
    await resolvesWithin(this.#options.clock, limits.log_last_lines_ms, this.#archive.flush());
  }

  /**
   * Call it when the task's container is gone. Its lines stay in the archive. The archive also remembers how far it has
   * read the task's log; the final `add` with no lines makes it forget that position.
   */
  forgetTask(taskId: string): void {
    const source = this.#sources.get(taskId);
    if (!source) return;
    source.tailer?.stop();
    this.#sources.delete(taskId);
    this.#containersWithVariables.delete(source.containerId);
    this.#archive.add(source.origin, []);
  }

  /**
   * Stores lines of the reverse proxy's access log for a service, under a made-up task id, and marked with `requests:
   * true`. It never waits: lines that do not fit are dropped, and recorded as a gap.
   */
  addRequests(
    { service_id, service_name, stack }: Pick<KeptLogOrigin, 'service_id' | 'service_name' | 'stack'>,
    requests: readonly Pick<KeptLine, 'timestamp' | 'data'>[],
  ): void {
    if (requests.length === 0 || this.#isClosed) return;
    const { nodeId, clock } = this.#options;
    const task_id = `requests/${service_name}/${nodeId}`;
    const origin = { task_id, service_id, service_name, stack, slot: 0, requests: true };
    const lines = normalizeTimestamps(
      requests.map((line) => ({ ...line, stream: 'stdout' })),
      clock,
    );
    if (!this.#archive.isFull(task_id, REQUEST_BUFFER_BLOCKS)) this.#archive.add(origin, lines);
    else this.#archive.addGap(createGap(origin, computeStampRange(lines), 'disk_full'));
  }

  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#cancelCheck?.();
    for (const { tailer } of this.#sources.values()) tailer?.stop();
    await this.#archive.close();
  }

  /** Throws LOG_WITHHELD, and the errors of the engine. */
  async *#readRedacted(
    id: string,
    query: EngineLogQuery,
    signal: AbortSignal,
    hasTty?: boolean,
  ): AsyncGenerator<EngineLogLine[]> {
    const { engine, findLogRedaction } = this.#options;
    const redaction = findLogRedaction(id);
    for await (const lines of engine.logs(id, query, signal, hasTty))
      yield redaction ? lines.map((line) => redactLine(line, redaction.redact)) : lines;
  }

  #startTailer(source: TaskLogSource): Tailer | undefined {
    const { origin, hasEnded } = source;
    if (this.#isClosed || !shouldKeepLogs(this.#archive.rules, origin)) return undefined;
    const tailer = new Tailer({ ...this.#options, engine: this.#engine, archive: this.#archive }, source);
    tailer.done.catch((error: unknown) => {
      this.#options.log.error({ err: error, task: origin.task_id }, 'cannot keep the lines of a task');
    });
    if (hasEnded) tailer.handleContainerExit();
    this.#scheduleCheck();
    return tailer;
  }

  #scheduleCheck(): void {
    this.#cancelCheck ??= this.#options.clock.after(limits.log_check_ms, () => {
      this.#cancelCheck = undefined;
      const tailers = [...this.#sources.values()].flatMap(({ tailer }) => tailer ?? []);
      for (const tailer of tailers) tailer.check();
      if (tailers.length > 0) this.#scheduleCheck();
    });
  }
}

const toLogOrigin = ({ id, service_id, service_name, service_labels, slot }: Task): KeptLogOrigin => ({
  ...{ task_id: id, service_id, service_name, slot },
  stack: service_labels[STACK_LABEL] ?? '',
  requests: false,
});
