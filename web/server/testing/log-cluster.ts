/** For tests: the logs and the timeline of one service, in virtual time. `tail` and `since` work as in Docker. */
import { parseTime, SimClock } from '../../../lib/clock.js';
import { makeTimelineEntry } from '../../../manager/monitoring/timeline/entry.js';
import type { ClusterApi } from '../../../model/cluster-api.js';
import { parseLogTimeRange } from '../../../model/logs/filter.js';
import type { TimelineNote, TimelineEntry } from '../../../model/timeline/types.js';
import type { LogGap } from '../../../proto/gen/swarm/v1/LogGap.js';
import type { LogLine } from '../../../proto/gen/swarm/v1/LogLine.js';
import { makeService } from '../../../proto/objects.js';
import type { Task } from '../../../proto/types.js';
import type { LogQuery } from '../../protocol/logs.js';
import type { WebUiCallContext } from '../context.js';
import { ClusterMirror } from '../mirror.js';

/** Returns the time that is so many milliseconds after the beginning. */
export const timeAt = (ms: number): string => new Date(Date.UTC(2026, 0, 1) + ms).toISOString().replace('Z', '000000Z');

const source = { kind: 'service', name: 'web' } as const;
export const ALL_OF_WEB: LogQuery = { source, of: 'output', pattern: '', ignoresCase: true, since: '', until: '' };

const LINES_PER_MESSAGE = 500;

const RECORD_BYTES = 16 * 1024;

/** `tail` counts records, of which a long line has several. */
function startOf(log: readonly LogLine[], tail: number): number {
  let records = 0;
  return Math.max(
    0,
    log.findLastIndex(({ data }) => (records += Math.ceil(data.length / RECORD_BYTES)) >= tail),
  );
}

export class LogCluster {
  readonly clock = new SimClock(parseTime(timeAt(0)));
  readonly stop = new AbortController();
  readonly mirror = Object.assign(new ClusterMirror(), { waitUntilLoaded: () => Promise.resolve() });
  /** What the managers say instead of the lines of a task. "": nothing at all. */
  readonly troubles = new Map<string, string>();
  readonly gaps: LogGap[] = [];
  readonly #logs = new Map<string, LogLine[]>();
  readonly #entries: TimelineEntry[] = [];
  readonly #wakers = new Set<() => void>();

  constructor() {
    this.mirror.state.services.set('s', makeService({ id: 's', spec: { name: 'web' } }));
  }

  get context(): WebUiCallContext {
    const cluster = { serviceLogs: this.#serviceLogs, searchLogs: this.#searchLogs, timeline: this.#timeline };
    const user = { name: 'ana', role: 'view' };
    return {
      cluster,
      user,
      clock: this.clock,
      mirror: this.mirror,
      call: { signal: this.stop.signal },
    } as unknown as WebUiCallContext;
  }

  /** Creates the task with its first line. */
  print(task: string, ms: number, data: string | Buffer): void {
    const log = this.#logs.get(task) ?? [];
    if (log.length === 0) {
      const slot = this.#logs.set(task, log).size;
      const status = { container_status: { container_id: task } };
      const stored = { id: task, service_id: 's', service_name: 'web', slot, node_id: `h${slot}`, status };
      this.mirror.state.tasks.set(task, stored as Task);
    }
    log.push({ task_id: task, node_id: '', timestamp: timeAt(ms), stream: 'stdout', data: Buffer.from(data) });
    for (const wake of this.#wakers) wake();
  }

  note(ms: number, note: TimelineNote): void {
    this.#entries.push(
      makeTimelineEntry({ service: 'web', ...note, key: String(this.#entries.length), time: timeAt(ms) }),
    );
  }

  readonly #timeline: ClusterApi['timeline'] = ({ since = '', until = '', limit = 0 }, _, sink) => {
    const entries = this.#entries.filter(({ time }) => time >= since && (until === '' || time <= until));
    sink.write({ entries: entries.slice(-limit), synced: true, position: '', no_majority: false });
    return Promise.resolve();
  };

  /** It has the lines of tasks that the state has forgotten, too. */
  readonly #searchLogs: ClusterApi['searchLogs'] = ({ filter, newest_first, limit = 0, spans = 0 }, _, sink) => {
    const { since, until } = parseLogTimeRange({ since: filter?.since ?? '', until: filter?.until ?? '' });
    const pattern = new RegExp(filter?.pattern ?? '');
    const found = [...this.#logs]
      .flatMap(([task, log]) => (this.troubles.has(task) ? [] : log))
      .filter(({ timestamp, data }) => timestamp >= since && timestamp < until && pattern.test(data.toString()))
      .sort((a, b) => parseTime(a.timestamp) - parseTime(b.timestamp));
    const counts = Array.from({ length: spans }, () => 0);
    for (const { timestamp } of spans > 0 ? found.splice(0) : []) {
      const index = Math.floor(
        (spans * (parseTime(timestamp) - parseTime(since))) / (parseTime(until) - parseTime(since)),
      );
      counts[index] = (counts[index] ?? 0) + 1;
    }
    const lines = (newest_first ? found.reverse() : found).slice(0, limit || Infinity);
    const origins = [...this.#logs.keys()]
      .map((task_id, index) => ({
        task_id,
        node_id: `h${index + 1}`,
        service_id: 's',
        service_name: 'web',
        stack: 'shop',
        slot: index + 1,
      }))
      .filter(({ task_id }) => lines.some((line) => line.task_id === task_id));
    const missing = [...this.troubles.values()].map((message) => ({ node_id: '', message }));
    sink.write({ origins, lines, counts, gaps: this.gaps, missing, notes: [] });
    return Promise.resolve();
  };

  readonly #serviceLogs: ClusterApi['serviceLogs'] = async ({ ref, options }, { signal }, sink) => {
    const { tail = -1, since = '', follow = false } = options ?? {};
    const until = (register: (wake: () => void) => void): Promise<void> =>
      new Promise((resolve) => {
        const wake = (): void => {
          this.#wakers.delete(wake);
          signal.removeEventListener('abort', wake);
          resolve();
        };
        signal.addEventListener('abort', wake);
        register(wake);
      });
    const read = async ([task, log]: [string, LogLine[]]): Promise<void> => {
      const notice = this.troubles.get(task);
      if (notice !== undefined) return notice === '' ? until(() => undefined) : void sink.write({ notice });
      for (let next = tail < 0 ? 0 : startOf(log, tail); !signal.aborted;) {
        const part = log.slice(next, next + LINES_PER_MESSAGE);
        next += part.length;
        if (part.length === 0 && !follow) return;
        if (part.length === 0) await until((wake) => this.#wakers.add(wake));
        else if (!sink.write({ lines: part.filter(({ timestamp }) => timestamp >= since) }))
          await until((wake) => sink.onDrain(wake));
      }
    };
    await Promise.all([...this.#logs].filter(([task]) => ref === 'web' || ref === task).map(read));
  };
}
