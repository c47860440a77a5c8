/**
 * Copies the logs of this node's tasks into an archive on disk, and searches them for the managers. It runs one tailer
 * for each container whose lines the managers' rules say to keep.
 *
 * It never fails a task, and delays nothing but the removal of a container.
 */
import type { Cancel, Clock } from '../../lib/clock.js';
import type { OpenDb } from '../../lib/history/sealed-db.js';
import { unlessUnavailable } from '../../lib/history/store.js';
import { limits } from '../../lib/limits.js';
import type { Log } from '../../lib/log.js';
import { resolvesWithin } from '../../lib/within.js';
import { STACK_LABEL } from '../../model/labels.js';
import { encodeAnswer } from '../../model/logs/calls.js';
import { FIRST_STAMP, stampOf } from '../../lib/log-stamp.js';
import { isAtLeast, isTerminal } from '../../model/task/state.js';
import type { LogRules } from '../../proto/gen/swarm/v1/LogRules.js';
import type { Task } from '../../proto/types.js';
import type { Container } from '../engine/engine.js';
import type { CallHandlers } from '../server/calls.js';
import { Archive } from './archive.js';
import { spanOf, type Line, type Origin } from './block.js';
import { gapOf } from './bounds.js';
import { Tailer, stamped, type TailerDeps } from './tailer.js';
import type { HostFiles } from './log-file.js';
import { isKept } from './rules.js';
import { Searches, type SearchesDeps, type Source } from './searches.js';

/** What the host provides: access to log files, the database, and the program of the search thread. */
export interface LogHost extends HostFiles, Pick<SearchesDeps, 'patternProgram'> {
  openDb: OpenDb;
}

export interface KeptLogsOptions extends LogHost, Pick<TailerDeps, 'engine'>, Pick<SearchesDeps, 'hostname'> {
  nodeId: string;
  clock: Clock;
  log: Log;
}

/** The methods by which the agent's worker reports on its tasks. */
export type TaskLogs = Pick<KeptLogs, 'note' | 'beforeRemoval' | 'forget'>;

/** The proxy's request lines cannot be read a second time, so this many blocks of them may be buffered in memory. */
const REQUEST_BLOCKS = 8;

export class KeptLogs {
  readonly #options: KeptLogsOptions;
  readonly #archive: Archive;
  readonly #searches: Searches;
  /** By task id. */
  readonly #sources = new Map<string, Source>();
  #cancelCheck: Cancel | undefined;
  #isClosed = false;

  constructor(options: KeptLogsOptions) {
    this.#options = options;
    const origins = (): Origin[] => [...this.#sources.values()].map(({ origin }) => origin);
    this.#archive = new Archive({ ...options, origins });
    this.#searches = new Searches({ ...options, archive: this.#archive, sources: () => this.#sources.values() });
  }

  readonly calls: CallHandlers<'logs-search' | 'logs-purge'> = {
    'logs-search': async (request, { signal, download }) => {
      for await (const response of this.#searches.run(request, signal)) await download(encodeAnswer(response));
      return {};
    },
    'logs-purge': async ({ purges }) => {
      await this.#archive.obey({ purges });
      return {};
    },
  };

  obey(rules: LogRules): void {
    const before = this.#archive.rules;
    void unlessUnavailable(this.#archive.obey(rules));
    for (const source of this.#sources.values()) {
      if (isKept(before, source.origin) === isKept(rules, source.origin)) continue;
      source.tailer?.stop();
      source.tailer = this.#follow(source);
    }
  }

  /** Called with each change of a task or its status. `container`: as last seen, if that is known. */
  note(task: Task, container?: Pick<Container, 'state' | 'logPath' | 'tty'>): void {
    const { container_id: containerId = '', pid = 0 } = task.status.container_status ?? {};
    if (containerId === '' || (pid === 0 && !isAtLeast(task.status.state, 'running'))) return;
    const hasEnded = isTerminal(task.status.state);
    let source = this.#sources.get(task.id);
    if (!source) {
      const createdAt = stampOf(task.created_at) ?? FIRST_STAMP;
      // A container has its log file only once it runs.
      const inspected = container?.state === 'running' ? container : undefined;
      source = { origin: originOf(task), containerId, createdAt, inspected, hasEnded, tailer: undefined };
      this.#sources.set(task.id, source);
      source.tailer = this.#follow(source);
    }
    source.hasEnded = hasEnded;
    if (hasEnded) source.tailer?.end();
  }

  engineUp(): void {
    for (const { tailer } of this.#sources.values()) tailer?.wake();
  }

  /** Resolves when the container's last lines are on disk, or after a timeout. */
  async beforeRemoval(containerId: string): Promise<void> {
    const tailer = [...this.#sources.values()].find((source) => source.containerId === containerId)?.tailer;
    if (!tailer) return;
    await tailer.finish();
    await resolvesWithin(this.#options.clock, limits.log_last_lines_ms, this.#archive.flush());
  }

  /** Call it when the task's container is gone. Its lines stay in the archive. */
  forget(taskId: string): void {
    const source = this.#sources.get(taskId);
    if (!source) return;
    source.tailer?.stop();
    this.#sources.delete(taskId);
    this.#archive.add(source.origin, []);
  }

  /**
   * Stores lines of the proxy's request log for a service. It never waits: lines that do not fit are dropped, and
   * recorded as a gap.
   */
  addRequests(
    { service_id, service_name, stack }: Pick<Origin, 'service_id' | 'service_name' | 'stack'>,
    requests: readonly Pick<Line, 'timestamp' | 'data'>[],
  ): void {
    if (requests.length === 0 || this.#isClosed) return;
    const { nodeId, clock } = this.#options;
    const task_id = `requests/${service_name}/${nodeId}`;
    const origin = { task_id, service_id, service_name, stack, slot: 0, requests: true };
    const lines = stamped(
      requests.map((line) => ({ ...line, stream: 'stdout' })),
      clock,
    );
    if (!this.#archive.isFull(task_id, REQUEST_BLOCKS)) this.#archive.add(origin, lines);
    else this.#archive.addGap(gapOf(origin, spanOf(lines), 'disk_full'));
  }

  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#cancelCheck?.();
    for (const { tailer } of this.#sources.values()) tailer?.stop();
    await this.#archive.close();
  }

  #follow(source: Source): Tailer | undefined {
    const { origin, hasEnded } = source;
    if (this.#isClosed || !isKept(this.#archive.rules, origin)) return undefined;
    const tailer = new Tailer({ ...this.#options, archive: this.#archive }, source);
    tailer.done.catch((error: unknown) => {
      this.#options.log.error({ err: error, task: origin.task_id }, 'cannot keep the lines of a task');
    });
    if (hasEnded) tailer.end();
    this.#checkSoon();
    return tailer;
  }

  #checkSoon(): void {
    this.#cancelCheck ??= this.#options.clock.after(limits.log_check_ms, () => {
      this.#cancelCheck = undefined;
      const tailers = [...this.#sources.values()].flatMap(({ tailer }) => tailer ?? []);
      for (const tailer of tailers) tailer.check();
      if (tailers.length > 0) this.#checkSoon();
    });
  }
}

const originOf = ({ id, service_id, service_name, service_labels, slot }: Task): Origin => ({
  ...{ task_id: id, service_id, service_name, slot },
  stack: service_labels[STACK_LABEL] ?? '',
  requests: false,
});
