/** Collects all metrics of a daemon, in the text format of Prometheus. */
import { getHeapStatistics } from 'node:v8';
import { createUsagePrinters } from '../../agent/usage/metrics.js';
import type { Cancel, Clock, Millis } from '../../lib/clock.js';
import {
  defineCounter,
  DurationHistogram,
  defineGauge,
  defineHistogram,
  renderMetrics,
  withoutLabels,
  createMetricPrinters,
  type ScrapedMetric,
} from '../../lib/metrics.js';
import { isOutOfFiles } from '../../lib/system-errors.js';
import { ManagerMetrics } from '../../manager/metrics/manager-metrics.js';
import type { ManagerMetricsSource } from '../../manager/metrics/metrics-source.js';
import type { SwarmMember } from '../member.js';

const DELAY_SAMPLE_INTERVAL: Millis = 100;

interface DaemonSnapshot {
  version: string;
  /** Undefined on a host that is in no swarm. `measured` is the latest resource usage of the node and its tasks. */
  member: Pick<SwarmMember, 'manager' | 'identity' | 'measured'> | undefined;
}

export const DAEMON_METRICS: ScrapedMetric<DaemonSnapshot>[] = [
  defineGauge('swarm_node_info', ['node_id', 'swarm_id'], 'The ids of this node and its swarm', ({ member }) => {
    const identity = member?.identity.current;
    return identity ? [[{ node_id: identity.nodeId, swarm_id: identity.clusterId }, 1]] : [];
  }),
  defineGauge('swarm_node_manager', [], 'Whether this node is a manager', ({ member }) =>
    withoutLabels(member?.manager !== undefined),
  ),
  defineGauge('swarm_build_info', ['version'], 'The version of swarmd', ({ version }) => [[{ version }, 1]]),
  // The usual process metrics are defined here. prom-client's default metrics have names that promtool rejects, and
  // start a monitor that cannot be stopped.
  defineCounter('process_cpu_seconds_total', [], 'CPU time of swarmd', () => {
    const { user, system } = process.cpuUsage();
    return withoutLabels((user + system) / 1e6);
  }),
  defineGauge('process_resident_memory_bytes', [], 'Resident memory of swarmd', () =>
    withoutLabels(readResidentMemory()),
  ),
  defineGauge('process_start_time_seconds', [], 'Start time of swarmd', () =>
    withoutLabels(Math.round(performance.timeOrigin / 1000)),
  ),
  defineGauge('nodejs_heap_size_used_bytes', [], 'JavaScript heap in use', () =>
    withoutLabels(getHeapStatistics().used_heap_size),
  ),
];

export const LOOP_DELAY = defineHistogram(
  'swarm_event_loop_delay_seconds',
  `Event loop delay, sampled every ${DELAY_SAMPLE_INTERVAL} ms`,
  [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5],
);

/** The value comes from a file in /proc, which a process that is out of file descriptors cannot read. */
function readResidentMemory(): number | undefined {
  try {
    return process.memoryUsage.rss();
  } catch (error) {
    if (isOutOfFiles(error)) return undefined;
    throw error;
  }
}

export class MetricsExporter {
  readonly #getDaemon: () => DaemonSnapshot;
  readonly #clock: Clock;
  readonly #loopDelays = new DurationHistogram(LOOP_DELAY);
  #managerMetrics: ManagerMetrics | undefined;
  #cancel: Cancel;

  constructor(daemon: () => DaemonSnapshot, clock: Clock) {
    this.#getDaemon = daemon;
    this.#clock = clock;
    this.#cancel = this.#measureDelay();
  }

  /** Call this when a manager starts here, and with undefined when it stops. */
  setManagerProbe(source: ManagerMetricsSource | undefined): void {
    this.#managerMetrics?.close();
    this.#managerMetrics = source && new ManagerMetrics(source, this.#clock);
  }

  async render(): Promise<string> {
    const daemon = this.#getDaemon();
    const usageSample = daemon.member?.measured;
    return renderMetrics([
      ...createMetricPrinters(DAEMON_METRICS, daemon),
      this.#loopDelays.print,
      ...(usageSample ? createUsagePrinters(usageSample) : []),
      ...(this.#managerMetrics?.listPrinters() ?? []),
    ]);
  }

  close(): void {
    this.#cancel();
    this.setManagerProbe(undefined);
  }

  /** Samples the event loop's delay: how late a timer fires. */
  #measureDelay(): Cancel {
    const due = this.#clock.monotonic() + DELAY_SAMPLE_INTERVAL;
    return this.#clock.after(DELAY_SAMPLE_INTERVAL, () => {
      this.#loopDelays.observe(this.#clock.monotonic() - due);
      this.#cancel = this.#measureDelay();
    });
  }
}
