/**
 * Finds out what an action would lead to: the caller applies it to a draft of the store, and the real orchestrator,
 * scheduler and rules of volume records then run on that draft. The nodes are ideal: they start and stop tasks at
 * once, no task fails, and addresses never run out. Changes nothing, and depends only on its arguments.
 *
 * A rolling update or a drain needs several reconciliations for each batch, and each of them reads all tasks of the
 * service. So the orchestrator sees the services "unpaced": all slots take their turn at once. That changes when tasks
 * are replaced, and perhaps the choice among equally good nodes, but not which tasks are replaced.
 */
import { formatRfc3339, SECOND, type Millis } from '../../../lib/clock.js';
import { forEachInSteps, type PausableWork } from '../../../lib/slices.js';
import { getTaskReason, NO_ERROR } from '../../../model/reasons.js';
import { isAtLeast, isDesiredToRun } from '../../../model/task/state.js';
import { listNodeIndependentVolumeNames } from '../../../model/volume/names.js';
import { makeServiceSpec } from '../../../proto/objects.js';
import type { Service, Task, TaskState, UpdateConfig } from '../../../proto/types.js';
import { withAssumedImages } from '../../rules/placement/filters/images.js';
import { hasTerminated, isOnLostNode } from '../../rules/tasks/task.js';
import { reconcileVolumeRecords } from '../../rules/volumes/records.js';
import { createStoreDraft, type StoreDraft } from '../../store/draft.js';
import type { StoreEvent } from '../../store/types.js';
import { listPodServiceNames } from '../orchestrator/pods.js';
import { reconcileServiceById } from '../orchestrator/reconcile.js';
import { ClusterState } from './cluster-state.js';
import { runSchedulingPass } from './schedule.js';

/** Long enough for two trial periods. A longer wait, as for a node that is down, is no effect of the action. */
const HORIZON: Millis = 15 * SECOND;
/** Bounds the work on a live store, whose commits show through the draft. The move of a pod takes about ten rounds. */
const ROUNDS_MAX = 30;
/** The reconciliations of one service in one round. Each makes at least one transaction. */
const RECONCILIATIONS_MAX = 1_000;

/** Tasks that the action would create and stop in one slot. */
export interface SlotForecast {
  /** The tasks that were meant to run before the action, as they were then. */
  before: Task[];
  /** The tasks that are meant to run now, as they are now. */
  after: Task[];
  /** The newest of `after` that the action has created. */
  created: Task | undefined;
}

export class Forecast {
  /** The store as the action would leave it so far. */
  readonly draft: StoreDraft;
  /** The scheduler's state. It lags behind `draft` until the next scheduling pass. */
  readonly state: ClusterState;
  /** The same tasks, nodes and volumes, with the services as the orchestrator sees them. */
  readonly #unpaced: StoreDraft;
  readonly #start: Millis;
  #now: Millis;
  #wakeAt: Millis = Infinity;
  /** The services that are reconciled, by id, with their live tasks from before the action. */
  readonly #tracked = new Map<string, Task[]>();
  readonly #createdIds = new Set<string>();
  readonly #dueVolumes = new Set<string>();
  readonly #events: StoreEvent[] = [];

  /**
   * `draft` must already have the action's changes of nodes. The images of `started` that are never pulled count as
   * present, since they are copied to the nodes.
   */
  static *load(draft: StoreDraft, now: Millis, started: readonly Pick<Service, 'spec'>[] = []): PausableWork<Forecast> {
    const containers = started.map(({ spec }) => spec.task_template.container_spec);
    const images = containers.flatMap(({ never_pull, image }) => (never_pull ? image : []));
    if (images.length > 0) for (const node of draft.nodes.values()) draft.nodes.put(withAssumedImages(node, images));
    return new Forecast(draft, yield* ClusterState.load(draft, { now: () => now }), now);
  }
  private constructor(draft: StoreDraft, state: ClusterState, now: Millis) {
    this.draft = draft;
    this.state = state;
    state.waitsForPathChecks = false;
    this.#unpaced = { ...draft, services: createStoreDraft(draft).services };
    this.#start = this.#now = now;
  }

  /** Stores the service, and reconciles it and its pod from now on. The orchestrator sees it as `reconciled`. */
  putService(service: Service, reconciled = service): void {
    this.draft.services.put(service);
    this.#unpaced.services.put(toUnpaced(reconciled));
    this.#track(service.id);
    for (const name of listPodServiceNames(service, this.draft)) {
      const peer = this.draft.services.byName(name);
      if (peer && !this.#tracked.has(peer.id)) this.putService(peer);
    }
  }
  removeService({ id }: Service): void {
    this.draft.services.remove(id);
    this.#unpaced.services.remove(id);
    this.#track(id);
  }

  /** Returns the slots of a service that was put or removed. */
  listSlots(serviceId: string): SlotForecast[] {
    const slots = new Map<number | string, SlotForecast>();
    const getSlot = ({ slot, node_id }: Task): SlotForecast =>
      slots.getOrInsertComputed(slot || node_id, () => ({ before: [], after: [], created: undefined }));
    for (const task of this.#tracked.get(serviceId) ?? []) getSlot(task).before.push(task);
    for (const task of this.draft.tasks.byService(serviceId).filter(isLive)) {
      const slot = getSlot(task);
      slot.after.push(task);
      if (this.#createdIds.has(task.id)) slot.created = task;
    }
    return [...slots.values()];
  }

  /** Runs the orchestrator alone, until it waits for the scheduler, a node or the time. */
  *reconcile(): PausableWork {
    this.#wakeAt = Infinity;
    yield* this.#reconcileVolumes();
    for (const id of this.#tracked.keys())
      for (let count = 0; count < RECONCILIATIONS_MAX; count++)
        if (!(yield* this.#reconcileOnce(id)) || this.#awaitsOnlyScheduler(id)) break;
  }

  /**
   * Lets all loops and nodes work until nothing changes any more, or until `isDone` after a scheduling pass. Call it
   * after `reconcile`.
   */
  *settle(isDone: () => boolean = () => false): PausableWork {
    for (let round = 0; round < ROUNDS_MAX; round++) {
      const hasWorked = yield* this.#updateTasks((task) => decideIdealState(task, this.draft));
      const hasScheduled = yield* this.#schedule();
      if (isDone()) return;
      if (!hasScheduled && !hasWorked) {
        if (this.#wakeAt > this.#start + HORIZON) return;
        this.#now = Math.max(this.#now, this.#wakeAt);
      }
      yield* this.reconcile();
    }
  }

  #track(serviceId: string): void {
    const tasks = this.#tracked.getOrInsertComputed(serviceId, () =>
      this.draft.tasks.byService(serviceId).filter(isLive),
    );
    for (const task of tasks) for (const name of listNodeIndependentVolumeNames(task)) this.#dueVolumes.add(name);
  }

  /** Whether each replica has a new task that lacks a node. Another pass over all slots would then find nothing to do. */
  #awaitsOnlyScheduler(serviceId: string): boolean {
    const replicas = this.#unpaced.services.get(serviceId)?.spec.mode.replicated?.replicas;
    if (replicas === undefined || this.#createdIds.size < replicas) return false;
    const slots = this.listSlots(serviceId);
    return slots.length === replicas && slots.every(({ created }) => created && awaitsNode(created));
  }

  /** Returns whether anything has changed. Each step has the changes of one transaction. */
  *#reconcileOnce(serviceId: string): PausableWork<boolean> {
    // A run that the schedule starts is no effect of the action.
    const isScheduled = Boolean(this.draft.services.get(serviceId)?.spec.schedule);
    const newId = (): string => {
      const id = `${serviceId}-preview-${this.#createdIds.size + 1}`;
      this.#createdIds.add(id);
      return id;
    };
    const now = isScheduled ? this.#start : this.#now;
    const plan = reconcileServiceById({ view: this.#unpaced, now, newId }, serviceId);
    const [hasChanges, time] = [plan.changes.length > 0, formatRfc3339(now)];
    do {
      for (const { action, kind, object } of plan.changes) {
        if (kind === 'service') this.#unpaced.services.put(object);
        if (kind !== 'task') continue;
        // Nothing else has seen a new task yet, so it needs no copy.
        if (action === 'create') this.#putTask(Object.assign(object, { created_at: time, updated_at: time }));
        else this.#putTask({ ...object, updated_at: time });
      }
      yield;
    } while (plan.takeNextBatch());
    if (!isScheduled) this.#wakeAt = Math.min(this.#wakeAt, plan.wakeAt ?? Infinity);
    return hasChanges;
  }

  /** Returns whether any task has changed. */
  *#schedule(): PausableWork<boolean> {
    const hasAllocated = yield* this.#updateTasks((task) => (awaitsOnlyAddresses(task) ? 'pending' : undefined));
    yield* this.#reconcileVolumes();
    yield* forEachInSteps(this.#events.splice(0), (event) => this.state.apply(event, this.draft));
    const decisions = yield* runSchedulingPass(this.state, this.#now);
    yield* forEachInSteps(decisions, ({ to, volumes = [] }) => {
      this.#putTask(to);
      for (const write of volumes) this.draft.volumes.put(write.to);
    });
    return hasAllocated || decisions.length > 0;
  }

  /** Surveys and holds end at once. No node is asked, so a volume without a record counts as new. */
  *#reconcileVolumes(): PausableWork {
    const { draft } = this;
    yield* forEachInSteps(this.#dueVolumes, (name) => {
      for (const { action, kind, object } of reconcileVolumeRecords(draft, name, formatRfc3339(this.#now))) {
        if (kind !== 'volume') continue;
        if (action === 'remove') draft.volumes.remove(object.id);
        else draft.volumes.put(object);
      }
      for (const old of draft.volumes.byName(name)) {
        const object = { ...old, survey: 'done', hold: null } as const;
        draft.volumes.put(object);
        this.#events.push({ action: 'update', kind: 'volume', object, old });
      }
    });
    this.#dueVolumes.clear();
  }

  /** Returns whether any task has changed. */
  *#updateTasks(decide: (task: Task) => TaskState | undefined): PausableWork<boolean> {
    const timestamp = formatRfc3339(this.#now);
    const count = this.#events.length;
    for (const id of this.#tracked.keys())
      yield* forEachInSteps(this.draft.tasks.byService(id).filter(decide), (task) => {
        const state = decide(task);
        if (!state) return;
        const status = { ...task.status, state, timestamp, ...(isDesiredToRun(task) && NO_ERROR) };
        const running_since = state === 'running' ? timestamp : task.running_since;
        this.#putTask({ ...task, status, running_since, updated_at: timestamp });
      });
    return this.#events.length > count;
  }

  #putTask(object: Task): void {
    const old = this.draft.tasks.get(object.id);
    this.draft.tasks.put(object);
    this.#events.push(
      old ? { action: 'update', kind: 'task', object, old } : { action: 'create', kind: 'task', object },
    );
    for (const name of listNodeIndependentVolumeNames(object)) this.#dueVolumes.add(name);
  }
}

/** Whether the task is meant to run. One that an update has created before its slot's turn does not count. */
export const isLive = (task: Task): boolean => isDesiredToRun(task) && !hasTerminated(task) && !task.prepared_ahead;

export const isPlaced = ({ status }: Task): boolean => isAtLeast(status.state, 'assigned');

const awaitsNode = (task: Task): boolean =>
  (task.status.state === 'pending' && task.status.err === '') || awaitsOnlyAddresses(task);

const awaitsOnlyAddresses = (task: Task): boolean =>
  task.status.state === 'new' &&
  isDesiredToRun(task) &&
  getTaskReason(task.status) === 'awaits_addresses' &&
  task.spec.network_owner === '';

/** Returns the state that an ideal node would report next, if any. */
function decideIdealState(task: Task, draft: StoreDraft): TaskState | undefined {
  if (!isPlaced(task) || hasTerminated(task) || isOnLostNode(task, draft)) return undefined;
  if (!isDesiredToRun(task)) return 'shutdown';
  return isAtLeast(task.status.state, task.desired_state) ? undefined : task.desired_state;
}

const DEFAULT_CONFIG = makeServiceSpec({ update_config: {} }).update_config;

/** A parallelism of 0 would not do: the fallback to stop-first then takes one slot at a time. */
const withoutBatches = (config: UpdateConfig | null): UpdateConfig | null =>
  DEFAULT_CONFIG && { ...(config ?? DEFAULT_CONFIG), parallelism: Number.MAX_SAFE_INTEGER, delay: 0 };

function toUnpaced(service: Service): Service {
  const { spec } = service;
  const [update_config, rollback_config] = [withoutBatches(spec.update_config), withoutBatches(spec.rollback_config)];
  return { ...service, spec: { ...spec, update_config, rollback_config, quorum: { group: '', disabled: true } } };
}
