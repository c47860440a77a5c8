/**
 * The autoscaler: sets the number of a service's replicas by the CPU usage of its tasks.
 *
 * - Owns: the number of replicas of services with `autoscale` (also in the specification that a rollback restores), and
 *   `autoscale_status`. Recent measurements are only in memory, so a new leader removes no task until it has measured
 *   for a full stabilization window.
 * - Watches: services with `autoscale`, and the CPU usage of their tasks.
 * - Never: changes a service that is stopped or scaled to 0.
 */
import { parseTime, rfc3339, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { possibleReplicas } from '../../../model/service/replica-limits.js';
import { wantedReplicas } from '../../../model/service/stopped.js';
import { runsReady } from '../../../model/task/readiness.js';
import { isWanted } from '../../../model/task/state.js';
import { SAMPLE_EVERY } from '../../../model/usage/use.js';
import { makeServiceSpec } from '../../../proto/objects.js';
import type { Service, Task } from '../../../proto/types.js';
import { KeyedLoop, type LoopOptions } from '../../loops/keyed-loop.js';
import { getsNoTraffic } from '../../rules/tasks/canary-traffic.js';
import { isLost } from '../../rules/tasks/task.js';
import { waitsUntil } from '../../rules/tasks/wait.js';
import type { StoreView } from '../../store/types.js';
import type { Watches } from '../../store/watches.js';
import type { Processors } from './cpu-use.js';
import { Recent, replicasFor, type Load } from './decide.js';

const LOOK_EVERY: Millis = 15_000;
/** Engines that have not responded within this time are omitted, so that they do not delay the other results. */
const ANSWER_WITHIN: Millis = 5_000;
/**
 * New tasks are not measured for this long: many programs use a whole CPU in their first 30 s, and the latest sample
 * may cover the last two sampling periods.
 */
const START: Millis = 30_000 + 2 * SAMPLE_EVERY;
/** A task without a CPU limit is measured against one CPU. */
const PROCESSOR = 1e9;

/**
 * Missing measurements are reported only after this many in a row. Shorter gaps may come from the restart of a node or
 * an engine.
 */
const SILENT_LOOKS_MOST = 8;
const NOT_MEASURED = 'no node reports the CPU usage of the tasks, so their number is unchanged';

/**
 * The queue key for measuring all services together, which contacts each node only once. The other keys are service
 * ids.
 */
const LOOK = '';

export interface AutoscalerOptions extends LoopOptions {
  /** Returns the CPU usage of the tasks. Omits tasks that cannot be measured before `signal` is aborted. */
  cpuUse: (tasks: readonly Task[], signal: AbortSignal) => Promise<Processors>;
}

export class Autoscaler extends KeyedLoop<AutoscalerOptions> {
  readonly name = 'autoscaler';
  readonly #recent = new Map<string, Recent>();
  #lookedAt = -Infinity;
  /** For each service, how many measurements in a row have covered none of its running tasks. */
  readonly #silent = new Map<string, number>();
  /** Each service's load from the last measurement, until `reconcile` has used it. */
  readonly #loads = new Map<string, Load>();

  override async stop(): Promise<void> {
    await super.stop();
    this.#recent.clear();
    this.#silent.clear();
    this.#loads.clear();
    this.#lookedAt = -Infinity;
  }

  protected enqueueAll(): void {
    this.enqueueEach(this.options.store.view.services.values(), (service) => this.#enqueueService(service));
  }
  protected readonly watches: Watches = { service: ({ object }) => this.#enqueueService(object) };
  #enqueueService({ id, spec }: Service): void {
    if (!spec.autoscale && !this.#recent.has(id)) return;
    this.enqueue(id);
    this.enqueue(LOOK);
  }

  protected async reconcile(id: string): Promise<void> {
    if (id === LOOK) return this.#look();
    const load = this.#loads.get(id);
    this.#loads.delete(id);
    const service = this.options.store.view.services.get(id);
    const autoscale = service?.spec.autoscale;
    const replicas = service ? replicasOf(service) : 0;
    if (!service || !autoscale || replicas === 0) {
      this.#recent.delete(id);
      this.#silent.delete(id);
      return;
    }
    const allowed = possibleReplicas(service.spec);
    if (allowed !== replicas) return this.#scale(service, allowed, 0);
    if (!load) return;
    if (load.measured === 0) {
      if ((this.#silent.get(id) ?? 0) >= SILENT_LOOKS_MOST) await this.#tell(service, NOT_MEASURED);
      return;
    }
    await this.#tell(service, '');
    const recent = this.#recent.get(id) ?? new Recent();
    this.#recent.set(id, recent);
    const wanted = recent.settle(replicasFor(load, replicas, autoscale), replicas, this.options.clock.monotonic());
    // Report at least 1%, since a `cpu_percent` of 0 means that the replica limits caused the scaling.
    if (wanted !== replicas) await this.#scale(service, wanted, Math.max(1, Math.round(load.used / load.measured)));
  }

  async #look(): Promise<void> {
    const { store, clock, cpuUse } = this.options;
    const now = clock.monotonic();
    const rest = this.#lookedAt + LOOK_EVERY - now;
    if (rest > 0) return this.enqueueAfter(LOOK, rest);
    const services = [...store.view.services.values()].filter(
      (service) => service.spec.autoscale && replicasOf(service) > 0,
    );
    if (services.length === 0) return; // the next autoscaled service enqueues this key
    this.#lookedAt = now;
    this.enqueueAfter(LOOK, LOOK_EVERY);
    const measured = services.map(({ id }) =>
      [...store.view.tasks.byService(id)].filter((task) => isMeasured(task, store.view, clock.now())),
    );
    const processors = await this.jobs.inTime(ANSWER_WITHIN, (signal) => cpuUse(measured.flat(), signal));
    for (const [i, { id }] of services.entries()) {
      const tasks = measured[i] ?? [];
      const load = loadOf(tasks, processors);
      if (load.measured > 0) this.#silent.delete(id);
      else if (tasks.length > 0) this.#silent.set(id, (this.#silent.get(id) ?? 0) + 1);
      this.#loads.set(id, load);
      this.enqueue(id);
    }
  }

  async #tell({ id, autoscale_status: known }: Service, problem: string): Promise<void> {
    if ((known?.problem ?? '') === problem) return;
    await this.options.store.update((view) => {
      const stored = view.services.get(id);
      if (!stored?.spec.autoscale) return [];
      const last = stored.autoscale_status ?? { scaled_at: '', from: 0, to: 0, cpu_percent: 0 };
      return [{ action: 'update', kind: 'service', object: { ...stored, autoscale_status: { ...last, problem } } }];
    });
  }

  /** Does nothing if a user has scaled the service meanwhile. */
  async #scale(service: Service, to: number, cpu_percent: number): Promise<void> {
    const { store, clock, log } = this.options;
    const { id, spec } = service;
    const from = replicasOf(service);
    log.info({ service: spec.name, from, to, cpu_percent }, 'scaling a service');
    await store.update((view) => {
      const stored = view.services.get(id);
      if (!stored?.spec.autoscale || replicasOf(stored) !== from) return [];
      const { mode } = makeServiceSpec({ mode: { replicated: { replicas: to } } });
      const version = { spec_version: stored.spec_version.index, replicas: from };
      const object = {
        ...stored,
        spec: { ...stored.spec, mode },
        previous_spec: stored.previous_spec && { ...stored.previous_spec, mode },
        autoscale_status: { scaled_at: rfc3339(clock.now()), from, to, cpu_percent, problem: '' },
        versions_before_scaling: [...stored.versions_before_scaling, version].slice(-limits.changes_while_editing_max),
      };
      return [{ action: 'update', kind: 'service', object }];
    });
  }
}

const replicasOf = (service: Service): number => wantedReplicas(service) ?? 0;

function isMeasured(task: Task, view: StoreView, now: Millis): boolean {
  if (!isWanted(task) || !runsReady(task) || isLost(task, view)) return false;
  if (getsNoTraffic(task, view)) return false; // such a task is idle, whatever the load is
  return task.running_since !== '' && waitsUntil(parseTime(task.running_since), START, now) <= now;
}

function loadOf(tasks: readonly Task[], processors: Processors): Load {
  const load = { used: 0, measured: 0 };
  for (const { id, spec } of tasks) {
    const busy = processors.get(id);
    if (busy === undefined) continue;
    load.used += (100 * busy * PROCESSOR) / (spec.resources?.limits?.nano_cpus || PROCESSOR);
    load.measured++;
  }
  return load;
}
