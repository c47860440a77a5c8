/** Collects all metrics of a daemon, in the text format of Prometheus. */
import { getHeapStatistics } from 'node:v8';
import { measuredPrinters } from '../../agent/usage/metrics.js';
import type { Cancel, Clock, Millis } from '../../lib/clock.js';
import { counter, Durations, gauge, histogram, metricsText, only, printers, type Reading } from '../../lib/metrics.js';
import { isOutOfFiles } from '../../lib/system-errors.js';
import { ManagerMetrics } from '../../manager/metrics/manager-metrics.js';
import type { Probe } from '../../manager/metrics/probe.js';
import type { Member } from '../member.js';

const TIMER: Millis = 100;

interface Daemon {
  version: string;
  /** Undefined on a host that is in no swarm. */
  member: Pick<Member, 'manager' | 'identity' | 'measured'> | undefined;
}

export const DAEMON_METRICS: Reading<Daemon>[] = [
  gauge('swarm_node_info', ['node_id', 'swarm_id'], 'The ids of this node and its swarm', ({ member }) => {
    const identity = member?.identity.current;
    return identity ? [[{ node_id: identity.nodeId, swarm_id: identity.clusterId }, 1]] : [];
  }),
  gauge('swarm_node_manager', [], 'Whether this node is a manager', ({ member }) =>
    only(member?.manager !== undefined),
  ),
  gauge('swarm_build_info', ['version'], 'The version of swarmd', ({ version }) => [[{ version }, 1]]),
  // Defined here, since the library's default metrics have names that promtool rejects, and a monitor that cannot be
  // stopped.
  counter('process_cpu_seconds_total', [], 'CPU time of swarmd', () => {
    const { user, system } = process.cpuUsage();
    return only((user + system) / 1e6);
  }),
  gauge('process_resident_memory_bytes', [], 'Resident memory of swarmd', () => only(residentMemory())),
  gauge('process_start_time_seconds', [], 'Start time of swarmd', () =>
    only(Math.round(performance.timeOrigin / 1000)),
  ),
  gauge('nodejs_heap_size_used_bytes', [], 'JavaScript heap in use', () => only(getHeapStatistics().used_heap_size)),
];

export const LOOP_DELAY = histogram(
  'swarm_event_loop_delay_seconds',
  `Event loop delay, sampled every ${TIMER} ms`,
  [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5],
);

/** The value comes from a file in /proc, which a process that is out of file descriptors cannot read. */
function residentMemory(): number | undefined {
  try {
    return process.memoryUsage.rss();
  } catch (error) {
    if (isOutOfFiles(error)) return undefined;
    throw error;
  }
}

export class Exporter {
  readonly #daemon: () => Daemon;
  readonly #clock: Clock;
  readonly #delays = new Durations(LOOP_DELAY);
  #manager: ManagerMetrics | undefined;
  #cancel: Cancel;

  constructor(daemon: () => Daemon, clock: Clock) {
    this.#daemon = daemon;
    this.#clock = clock;
    this.#cancel = this.#measureDelay();
  }

  /** Call this when a manager starts here, and with undefined when it stops. */
  follow(probe: Probe | undefined): void {
    this.#manager?.close();
    this.#manager = probe && new ManagerMetrics(probe, this.#clock);
  }

  async text(): Promise<string> {
    const daemon = this.#daemon();
    const measured = daemon.member?.measured;
    return metricsText([
      ...printers(DAEMON_METRICS, daemon),
      this.#delays.print,
      ...(measured ? measuredPrinters(measured) : []),
      ...(this.#manager?.printers() ?? []),
    ]);
  }

  close(): void {
    this.#cancel();
    this.follow(undefined);
  }

  #measureDelay(): Cancel {
    const due = this.#clock.monotonic() + TIMER;
    return this.#clock.after(TIMER, () => {
      this.#delays.observe(this.#clock.monotonic() - due);
      this.#cancel = this.#measureDelay();
    });
  }
}
