/**
 * The autoscaler: sets the number of a service's replicas by the CPU usage of its tasks.
 *
 * - Owns: the number of replicas of services with `autoscale` (also in the specification that a rollback restores), and
 *   `autoscale_status`. Recent measurements are only in memory, so a new leader removes no task until it has measured
 *   for a full stabilization window.
 * - Watches: services with `autoscale`, and the CPU usage of their tasks.
 * - Never: changes a service that is stopped or scaled to 0.
 */
import { parseTime, formatRfc3339, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { computeAllowedReplicas } from '../../../model/service/replica-limits.js';
import { getDesiredReplicas } from '../../../model/service/stopped.js';
import { isRunningAndReady } from '../../../model/task/readiness.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import { SAMPLE_INTERVAL } from '../../../model/usage/use.js';
import { makeServiceSpec } from '../../../proto/objects.js';
import type { Service, Task } from '../../../proto/types.js';
import { KeyedLoop, type LoopOptions } from '../../loops/keyed-loop.js';
import { isExcludedFromTraffic } from '../../rules/tasks/canary-traffic.js';
import { isOnLostNode } from '../../rules/tasks/task.js';
import { computeWaitEnd } from '../../rules/tasks/wait.js';
import type { StoreView } from '../../store/types.js';
import type { StoreEventHandlers } from '../../store/watches.js';
import { ReplicaStabilizer, computeReplicas, type ServiceCpuLoad } from './decide.js';

const MEASURE_INTERVAL: Millis = 15_000;
/**
 * New tasks are not measured for this long: many programs use a whole CPU in their first 30 s, and the latest sample
 * may cover the last two sampling periods.
 */
const WARM_UP_TIME: Millis = 30_000 + 2 * SAMPLE_INTERVAL;
/** A task without a CPU limit is measured against one CPU. */
const NANO_CPUS_PER_CPU = 1e9;

/**
 * Missing measurements are reported only after this many in a row. Shorter gaps may come from the restart of a node or
 * an engine.
 */
const FAILED_MEASUREMENTS_MAX = 8;
const NOT_MEASURED_MESSAGE = 'no node reports the CPU usage of the tasks, so their number is unchanged';

/** The queue key for measuring all services together. The other keys are service ids. */
const MEASURE_KEY = '';

export interface AutoscalerOptions extends LoopOptions {
  /** Returns how many CPUs the task keeps busy, or undefined if its node has sent no recent sample. */
  findCpuUsage: (task: Task) => number | undefined;
}

export class Autoscaler extends KeyedLoop<AutoscalerOptions> {
  readonly name = 'autoscaler';
  readonly #stabilizers = new Map<string, ReplicaStabilizer>();
  #measuredAt = -Infinity;
  /** For each service, how many measurements in a row have covered none of its running tasks. */
  readonly #failedMeasurements = new Map<string, number>();
  /**
   * Each service's load from the last measurement, until `reconcile` has used it. `measured` counts its measured tasks,
   * and `used` sums their CPU usage in percent.
   */
  readonly #loads = new Map<string, ServiceCpuLoad>();

  override async stop(): Promise<void> {
    await super.stop();
    this.#stabilizers.clear();
    this.#failedMeasurements.clear();
    this.#loads.clear();
    this.#measuredAt = -Infinity;
  }

  protected enqueueAll(): void {
    this.enqueueEach(this.options.store.view.services.values(), (service) => this.#enqueueService(service));
  }
  protected readonly watches: StoreEventHandlers = { service: ({ object }) => this.#enqueueService(object) };
  #enqueueService({ id, spec }: Service): void {
    if (!spec.autoscale && !this.#stabilizers.has(id)) return;
    this.enqueue(id);
    this.enqueue(MEASURE_KEY);
  }

  protected async reconcile(id: string): Promise<void> {
    if (id === MEASURE_KEY) return this.#measure();
    const load = this.#loads.get(id);
    this.#loads.delete(id);
    const service = this.options.store.view.services.get(id);
    const autoscale = service?.spec.autoscale;
    const replicas = service ? getReplicas(service) : 0;
    if (!service || !autoscale || replicas === 0) {
      this.#stabilizers.delete(id);
      this.#failedMeasurements.delete(id);
      return;
    }
    const allowed = computeAllowedReplicas(service.spec);
    if (allowed !== replicas) return this.#scale(service, allowed, 0);
    if (!load) return;
    if (load.measured === 0) {
      if ((this.#failedMeasurements.get(id) ?? 0) >= FAILED_MEASUREMENTS_MAX)
        await this.#setProblem(service, NOT_MEASURED_MESSAGE);
      return;
    }
    await this.#setProblem(service, '');
    const stabilizer = this.#stabilizers.getOrInsertComputed(id, () => new ReplicaStabilizer());
    const desired = stabilizer.stabilize(
      computeReplicas(load, replicas, autoscale),
      replicas,
      this.options.clock.monotonic(),
    );
    // Report at least 1%, since a `cpu_percent` of 0 means that the replica limits caused the scaling.
    if (desired !== replicas) await this.#scale(service, desired, Math.max(1, Math.round(load.used / load.measured)));
  }

  #measure(): void {
    const { store, clock, findCpuUsage } = this.options;
    const now = clock.monotonic();
    const delay = this.#measuredAt + MEASURE_INTERVAL - now;
    if (delay > 0) return this.enqueueAfter(MEASURE_KEY, delay);
    const services = [...store.view.services.values()].filter(
      (service) => service.spec.autoscale && getReplicas(service) > 0,
    );
    if (services.length === 0) return; // the next autoscaled service enqueues this key
    this.#measuredAt = now;
    this.enqueueAfter(MEASURE_KEY, MEASURE_INTERVAL);
    for (const { id } of services) {
      const tasks = [...store.view.tasks.byService(id)].filter((task) => shouldMeasure(task, store.view, clock.now()));
      const load = computeLoad(tasks, findCpuUsage);
      if (load.measured > 0) this.#failedMeasurements.delete(id);
      else if (tasks.length > 0) this.#failedMeasurements.set(id, (this.#failedMeasurements.get(id) ?? 0) + 1);
      this.#loads.set(id, load);
      this.enqueue(id);
    }
  }

  async #setProblem({ id, autoscale_status: status }: Service, problem: string): Promise<void> {
    if ((status?.problem ?? '') === problem) return;
    await this.options.store.update((view) => {
      const stored = view.services.get(id);
      if (!stored?.spec.autoscale) return [];
      const lastStatus = stored.autoscale_status ?? { scaled_at: '', from: 0, to: 0, cpu_percent: 0 };
      return [
        { action: 'update', kind: 'service', object: { ...stored, autoscale_status: { ...lastStatus, problem } } },
      ];
    });
  }

  /**
   * Sets the number of replicas, unless a user has scaled the service meanwhile. `cpu_percent` is the load that has
   * caused the change, or 0 if the replica limits have. `versions_before_scaling` records the version that is replaced,
   * so that the autoscaler's changes can be told from a user's.
   */
  async #scale(service: Service, to: number, cpu_percent: number): Promise<void> {
    const { store, clock, log } = this.options;
    const { id, spec } = service;
    const from = getReplicas(service);
    log.info({ service: spec.name, from, to, cpu_percent }, 'scaling a service');
    await store.update((view) => {
      const stored = view.services.get(id);
      if (!stored?.spec.autoscale || getReplicas(stored) !== from) return [];
      const { mode } = makeServiceSpec({ mode: { replicated: { replicas: to } } });
      const replacedVersion = { spec_version: stored.spec_version.index, replicas: from };
      const object = {
        ...stored,
        spec: { ...stored.spec, mode },
        previous_spec: stored.previous_spec && { ...stored.previous_spec, mode },
        autoscale_status: { scaled_at: formatRfc3339(clock.now()), from, to, cpu_percent, problem: '' },
        versions_before_scaling: [...stored.versions_before_scaling, replacedVersion].slice(
          -limits.changes_while_editing_max,
        ),
      };
      return [{ action: 'update', kind: 'service', object }];
    });
  }
}

const getReplicas = (service: Service): number => getDesiredReplicas(service) ?? 0;

function shouldMeasure(task: Task, view: StoreView, now: Millis): boolean {
  if (!isDesiredToRun(task) || !isRunningAndReady(task) || isOnLostNode(task, view)) return false;
  if (isExcludedFromTraffic(task, view)) return false; // such a task is idle, whatever the load is
  return task.running_since !== '' && computeWaitEnd(parseTime(task.running_since), WARM_UP_TIME, now) <= now;
}

/**
 * Returns the number of measured tasks, and the sum of their CPU usage (`used`), each in percent of the task's CPU
 * limit.
 */
function computeLoad(tasks: readonly Task[], findCpuUsage: AutoscalerOptions['findCpuUsage']): ServiceCpuLoad {
  const load = { used: 0, measured: 0 };
  for (const task of tasks) {
    const cpus = findCpuUsage(task);
    if (cpus === undefined) continue;
    load.used += (100 * cpus * NANO_CPUS_PER_CPU) / (task.spec.resources?.limits?.nano_cpus || NANO_CPUS_PER_CPU);
    load.measured++;
  }
  return load;
}
