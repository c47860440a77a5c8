/**
 * Measures the resource usage of this node and its tasks every ten seconds. It reads the kernel's counters, or the
 * engine's stats for containers whose cgroups are not found, and computes rates (`use`) from the previous totals. A
 * value that cannot be read is left out, never reported as 0.
 */
import { pause, type Clock, type Millis } from '../../lib/clock.js';
import { getErrorMessage } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { Log } from '../../lib/log.js';
import { resolvesWithin } from '../../lib/timeout.js';
import { SAMPLE_INTERVAL, computeUsageRates, type CounterReading, type Use } from '../../model/usage/use.js';
import type { Task } from '../../proto/types.js';
import type { Engine } from '../engine/engine.js';
import type { Proxy } from '../ingress/proxy.js';
import type { NodeUsageSample } from './measured.js';
import type { MeteredFolders, UsageMeter, MeteredContainer } from './meter.js';

/** An engine that hangs must not delay the next measurement. */
const ENGINE_STATS_TIMEOUT: Millis = SAMPLE_INTERVAL / 2;
/** The key of the host's totals in the map that is otherwise keyed by container id. */
const HOST_KEY = '';

export interface RunningTask {
  task: Task;
  container: MeteredContainer;
}

export interface UsageSamplerOptions {
  /** Reads the kernel's counters for the host and its containers. */
  meter: UsageMeter;
  engine: Pick<Engine, 'getContainerTotals'>;
  /** This node's reverse proxy, whose request counts go into each sample. */
  proxy: Pick<Proxy, 'takeSamples'> | undefined;
  tasks: () => readonly RunningTask[];
  /** Returns the folders whose disk usage is measured. */
  folders: () => MeteredFolders;
  /** `at` is on the monotonic clock. */
  onMeasured: (sample: NodeUsageSample, at: Millis) => void;
  clock: Clock;
  log: Log;
}

export class UsageSampler {
  readonly #options: UsageSamplerOptions;
  #previous = new Map<string, CounterReading>();

  constructor(options: UsageSamplerOptions) {
    this.#options = options;
  }

  /** Keeps a fixed schedule however long a measurement takes, so that the leader gets one sample for each period. */
  async run(signal: AbortSignal): Promise<void> {
    const { clock, onMeasured } = this.#options;
    const start = clock.monotonic();
    for (let period = 1; !signal.aborted; period++) {
      const at = clock.monotonic();
      const sample = await this.#measure(at);
      if (!signal.aborted) onMeasured(sample, at);
      period = Math.max(period, Math.ceil((clock.monotonic() - start) / SAMPLE_INTERVAL));
      await pause(clock, start + period * SAMPLE_INTERVAL - clock.monotonic(), signal);
    }
  }

  async #measure(at: Millis): Promise<NodeUsageSample> {
    const { meter, proxy, tasks, folders } = this.#options;
    const running = tasks().slice(0, limits.sample_tasks_max);
    const containers = running.map(({ container }) => container);
    // Query the proxy first, without waiting for the other readings: the leader assumes that the request counts cover
    // the time up to `at`.
    const [requests, reading] = await Promise.all([proxy?.takeSamples(), meter.read(containers, folders())]);
    const engineStats = await this.#fetchEngineStats(containers.filter(({ id }) => !reading.containers.has(id)));

    const previous = this.#previous;
    this.#previous = new Map();
    const computeRates = (key: string, counterReading: CounterReading): Use => {
      this.#previous.set(key, counterReading);
      return computeUsageRates(previous.get(key), counterReading);
    };
    return {
      ...(requests && { requests }),
      host: { ...reading.host, use: computeRates(HOST_KEY, { at, totals: reading.host.use ?? {} }) },
      tasks: running.flatMap(({ task, container: { id } }) => {
        const counterReading = reading.containers.get(id) ?? engineStats.get(id);
        return counterReading ? [{ task, totals: counterReading.totals, use: computeRates(id, counterReading) }] : [];
      }),
    };
  }

  /** Queries all containers in parallel, since an engine may take a second for each. */
  async #fetchEngineStats(containers: readonly MeteredContainer[]): Promise<ReadonlyMap<string, CounterReading>> {
    const { engine, clock, log } = this.#options;
    const engineStats = new Map<string, CounterReading>();
    const fetchStats = async ({ id }: MeteredContainer): Promise<void> => {
      try {
        const totals = await engine.getContainerTotals(id);
        if (totals.cpu !== undefined) engineStats.set(id, { totals, at: clock.monotonic() });
      } catch (error) {
        log.debug({ container: id, reason: getErrorMessage(error) }, 'the engine does not say what a container uses');
      }
    };
    if (containers.length > 0)
      await resolvesWithin(clock, ENGINE_STATS_TIMEOUT, Promise.all(containers.map(fetchStats)));
    return engineStats;
  }
}
