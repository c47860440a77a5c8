/** A node's kept lines on a real disk, in virtual time, with an engine that has nothing but logs. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import type { TestContext } from 'node:test';
import type { FindLogRedaction } from '../../engine/proxy/redacted-logs.js';
import type { EngineLogQuery } from '../../engine/streams/logs.js';
import { nextTurn, SimClock } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { SealedDb, NO_ENCRYPTION, type HistoryDb, type HistoryWrite } from '../../lib/history/sealed-db.js';
import { silentLog } from '../../lib/log.js';
import { createSearchDecoder } from '../../model/logs/calls.js';
import { toLogStamp } from '../../lib/log-stamp.js';
import type { LogFilter } from '../../proto/gen/swarm/v1/LogFilter.js';
import type { LogRules } from '../../proto/gen/swarm/v1/LogRules.js';
import type { SearchLogsRequest } from '../../proto/gen/swarm/v1/SearchLogsRequest.js';
import type { SearchLogsResponse } from '../../proto/gen/swarm/v1/SearchLogsResponse.js';
import { makeTask } from '../../proto/objects.js';
import type { Task } from '../../proto/types.js';
import type { KeptLine } from '../kept-logs/block.js';
import { LogKeeper } from '../kept-logs/kept-logs.js';
import { DEFAULT_RULES } from '../kept-logs/rules.js';

interface ContainerLog {
  task: Task;
  lines: KeptLine[];
  /** Lines at the start that the engine no longer has. */
  dropped: number;
  isRunning: boolean;
  /** The open stream goes on at this line, as after a rotation that went wrong. */
  jumpTo?: number | undefined;
  refusal?: string;
  /** The names of the task's stored variables. */
  variables?: readonly string[];
}

type Query = Partial<Omit<SearchLogsRequest, 'scope' | 'filter'> & LogFilter> & { service?: string };

/** Each service has one task. Its name is also the id of the service, the task and the container. */
export class LogWorld {
  readonly clock = new SimClock();
  readonly containers = new Map<string, ContainerLog>();
  readonly dir: string;
  /** Sizes of the engine's files, by path. With a file "log", the engine names that for each container. */
  readonly files = new Map<string, number>();
  freeBytes = Infinity;
  /** Stands between the node and its disk. */
  onWrite = (write: () => Promise<void>): Promise<void> => write();
  /** The engine's streams so far. */
  readings = 0;
  /** Also those that the engine makes for a stream. */
  inspections = 0;
  findLogRedaction: FindLogRedaction = () => undefined;
  kept: LogKeeper;
  readonly #waiting = new Set<() => void>();

  private constructor(dir: string) {
    this.dir = dir;
    this.kept = this.#boot();
  }

  static async create(t: TestContext): Promise<LogWorld> {
    const folder = await mkdtemp(join(tmpdir(), 'kept-logs-'));
    const world = new LogWorld(join(folder, 'logs'));
    t.after(async () => {
      await world.kept.close();
      await rm(folder, { recursive: true });
    });
    return world;
  }

  /** `meanwhile` runs while the node is stopped. */
  async restart(meanwhile: () => unknown = () => undefined): Promise<void> {
    await this.kept.close();
    await meanwhile();
    this.kept = this.#boot();
  }
  /** A restart that loses all that is only in memory. */
  async crash(meanwhile: () => unknown = () => undefined): Promise<void> {
    const { onWrite } = this;
    this.onWrite = () => Promise.resolve();
    await this.restart(() => {
      this.onWrite = onWrite;
      return meanwhile();
    });
  }
  obey(rules: Partial<LogRules>): void {
    this.kept.applyRules({ ...DEFAULT_RULES, ...rules });
  }

  run(name: string, more: Partial<ContainerLog> = {}, seen?: Parameters<LogKeeper['updateTask']>[1]): ContainerLog {
    const status = { state: 'running', container_status: { container_id: name, pid: 1 } } as const;
    const created_at = toLogStamp(this.clock.now());
    const spec = { container_spec: { variables: (more.variables ?? []).map((variable) => ({ name: variable })) } };
    const task = makeTask({ id: name, service_id: name, service_name: name, slot: 1, created_at, spec, status });
    const log = { task, lines: [], dropped: 0, isRunning: true, ...more };
    this.containers.set(name, log);
    this.kept.updateTask(task, seen);
    return log;
  }
  /** The lines get the same time. */
  print(name: string, texts: readonly string[], stream: KeptLine['stream'] = 'stdout'): void {
    const timestamp = toLogStamp(this.clock.now());
    const log = this.containers.get(name) ?? this.run(name);
    for (const text of texts) log.lines.push({ timestamp, stream, data: Buffer.from(text) });
    this.#changed();
  }
  async remove(name: string): Promise<void> {
    const log = this.containers.get(name);
    if (log) log.isRunning = false;
    this.#changed();
    await this.kept.flushBeforeRemoval(name);
    this.containers.delete(name);
    this.kept.forgetTask(name);
  }

  async search({ service, ...query }: Query = {}) {
    const { newest_first = false, limit = 0, spans = 0, task_limit = 0, ...some } = query;
    const filter = { pattern: '', ignore_case: false, since: '', until: '', requests: false, ...some };
    const request = {
      scope: { stack: '', service_names: service ? [service] : [], task_ids: [], slot: 0 },
      filter: { stdout: true, stderr: true, ...filter },
      ...{ newest_first, limit, spans, task_limit },
    };
    const all: SearchLogsResponse[] = [];
    const download = createSearchDecoder((response) => Promise.resolve(void all.push(response)));
    await this.kept.calls['logs-search'](request, this.call(download));
    return {
      texts: all.flatMap(({ lines }) => lines.map(({ data }) => data.toString())),
      gaps: all.flatMap(({ gaps }) => gaps),
      missing: all.flatMap(({ missing }) => missing.map(({ message }) => message)),
      counts: all.at(-1)?.counts,
    };
  }
  call(download: (piece: Buffer) => Promise<void> = () => Promise.resolve()) {
    return { signal: new AbortController().signal, progress: () => undefined, upload: Readable.from([]), download };
  }
  /** Lets `step` pass again and again, until a search finds this whole line. */
  async untilFound(text: string, step = 100): Promise<void> {
    while (!(await this.search({ pattern: text.slice(0, 20) })).texts.includes(text)) await this.clock.advance(step);
  }
  /** Resolves when all that the node has read is on its disk. */
  async written(): Promise<void> {
    await this.clock.advance(10_000);
    await this.search({ limit: 1 });
  }

  #boot(): LogKeeper {
    const { clock, dir } = this;
    const openDb = (onLost: () => void): HistoryDb => {
      const options = { dir, clock, log: silentLog, onLost, freeBytes: () => this.freeBytes };
      const db = new SealedDb({ ...options, cipher: NO_ENCRYPTION });
      const write = db.write.bind(db);
      return Object.assign(db, { write: (writes: readonly HistoryWrite[]) => this.onWrite(() => write(writes)) });
    };
    const kept = new LogKeeper({
      ...{ nodeId: 'n1', hostname: () => 'h1', clock, log: silentLog, openDb },
      engine: {
        logs: (id, query, signal, hasTty) => {
          if (hasTty === undefined) this.inspections++;
          return this.#logs(id, query, signal);
        },
        inspectContainer: () => {
          this.inspections++;
          return Promise.resolve(this.files.has('log') ? { logPath: 'log' } : {});
        },
      },
      findLogRedaction: (id) => this.findLogRedaction(id),
      getSize: (path) => this.files.get(path),
      readFingerprint: () => undefined,
      patternProgram: new URL('../../node/pattern-thread.js', import.meta.url),
    });
    for (const { task } of this.containers.values()) kept.updateTask(task);
    return kept;
  }

  async *#logs(id: string, { follow, tail, since }: EngineLogQuery, signal: AbortSignal): AsyncGenerator<KeptLine[]> {
    this.readings++;
    const log = this.containers.get(id);
    if (!log) throw swarmError('CONTAINER_NOT_FOUND', { id });
    if (log.refusal) throw swarmError('ENGINE_REFUSED', { action: 'reading logs failed', detail: log.refusal });
    signal.addEventListener('abort', () => this.#changed(), { once: true });
    for (let at = Math.max(log.dropped, tail < 0 ? 0 : log.lines.length - tail); !signal.aborted;) {
      at = log.jumpTo ?? at;
      log.jumpTo = undefined;
      const batch = log.lines.slice(at, at + 100);
      at += batch.length;
      if (batch.length > 0) {
        yield batch.filter(({ timestamp }) => timestamp >= since);
        await nextTurn();
      } else if (follow && log.isRunning) await new Promise<void>((resolve) => this.#waiting.add(resolve));
      else return;
    }
  }
  #changed(): void {
    for (const wake of this.#waiting) wake();
    this.#waiting.clear();
  }
}
