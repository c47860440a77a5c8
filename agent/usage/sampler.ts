/**
 * Measures the resource usage of this node and its tasks every ten seconds.
 *
 * Owns: the previous totals, from which it computes rates.
 * Watches: the kernel's counters, and the engine's stats for containers whose cgroups are not found.
 * Never: reports 0 for a value that it could not read.
 */
import { pause, type Clock, type Millis } from '../../lib/clock.js';
import { messageOf } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { Log } from '../../lib/log.js';
import { resolvesWithin } from '../../lib/within.js';
import { SAMPLE_EVERY, useBetween, type Counted, type Use } from '../../model/usage/use.js';
import type { Task } from '../../proto/types.js';
import type { Engine } from '../engine/engine.js';
import type { Proxy } from '../ingress/proxy.js';
import type { AnonymousSurvey } from '../volumes/anonymous-survey.js';
import type { Measured } from './measured.js';
import type { Folders, Meter, RunningContainer } from './meter.js';

/** An engine that hangs must not delay the next measurement. */
const ENGINE_WITHIN: Millis = SAMPLE_EVERY / 2;
/** The key of the host's totals in the map that is otherwise keyed by container id. */
const HOST = '';

export interface RunningTask {
  task: Task;
  container: RunningContainer;
}

export interface SamplerOptions {
  meter: Meter;
  engine: Pick<Engine, 'containerTotals'>;
  proxy?: Pick<Proxy, 'sample'> | undefined;
  anonymousVolumes?: Pick<AnonymousSurvey, 'written'> | undefined;
  tasks: () => readonly RunningTask[];
  folders: () => Folders;
  /** `at` is on the monotonic clock. */
  onMeasured: (measured: Measured, at: Millis) => void;
  clock: Clock;
  log: Log;
}

export class Sampler {
  readonly #options: SamplerOptions;
  #before = new Map<string, Counted>();

  constructor(options: SamplerOptions) {
    this.#options = options;
  }

  /** Keeps a fixed schedule however long a measurement takes, so that the leader gets one sample for each period. */
  async run(signal: AbortSignal): Promise<void> {
    const { clock, onMeasured } = this.#options;
    const start = clock.monotonic();
    for (let period = 1; !signal.aborted; period++) {
      const at = clock.monotonic();
      const measured = await this.#measure(at);
      if (!signal.aborted) onMeasured(measured, at);
      period = Math.max(period, Math.ceil((clock.monotonic() - start) / SAMPLE_EVERY));
      await pause(clock, start + period * SAMPLE_EVERY - clock.monotonic(), signal);
    }
  }

  async #measure(at: Millis): Promise<Measured> {
    const { meter, proxy, anonymousVolumes, tasks, folders } = this.#options;
    const running = tasks().slice(0, limits.sample_tasks_max);
    const containers = running.map(({ container }) => container);
    // The proxy is queried at once, since the leader assumes that the counted requests end at `at`.
    const [requests, reading, volumes = []] = await Promise.all([
      proxy?.sample(),
      meter.read(containers, folders()),
      anonymousVolumes?.written(containers.map(({ id }) => id)),
    ]);
    const answers = await this.#askEngine(containers.filter(({ id }) => !reading.containers.has(id)));

    const before = this.#before;
    this.#before = new Map();
    const useOf = (key: string, counted: Counted): Use => {
      this.#before.set(key, counted);
      return useBetween(before.get(key), counted);
    };
    return {
      ...(requests && { requests }),
      host: {
        ...reading.host,
        ...(volumes.length > 0 && { anonymous: { volumes } }),
        use: useOf(HOST, { at, totals: reading.host.use ?? {} }),
      },
      tasks: running.flatMap(({ task, container: { id } }) => {
        const counted = reading.containers.get(id) ?? answers.get(id);
        return counted ? [{ task, totals: counted.totals, use: useOf(id, counted) }] : [];
      }),
    };
  }

  /** Queries all containers in parallel, since an engine may take a second for each. */
  async #askEngine(containers: readonly RunningContainer[]): Promise<ReadonlyMap<string, Counted>> {
    const { engine, clock, log } = this.#options;
    const answers = new Map<string, Counted>();
    const ask = async ({ id }: RunningContainer): Promise<void> => {
      try {
        const totals = await engine.containerTotals(id);
        if (totals.cpu !== undefined) answers.set(id, { totals, at: clock.monotonic() });
      } catch (error) {
        log.debug({ container: id, reason: messageOf(error) }, 'the engine does not say what a container uses');
      }
    };
    if (containers.length > 0) await resolvesWithin(clock, ENGINE_WITHIN, Promise.all(containers.map(ask)));
    return answers;
  }
}
