/**
 * The leader's loop that rebalances services after a node has arrived, that is, has joined or become available again.
 *
 * - Owns: nothing. It requests moves for tasks of services with `rebalance: rebalance_on_join`, as a user's `service
 *   rebalance` does.
 * - Watches: nodes that become ready and active, or get an image; tasks with a request to move.
 * - Writes: `relocation` of tasks, which is their request to move.
 * - Never: moves tasks of a service that has not opted in, or of two services at the same time. It handles each service
 *   once for each arrival, and does not retry a cancelled move before the next arrival.
 *
 * Arrivals are debounced, so that a host that restarts repeatedly causes no moves. A new leader checks once, since a
 * node may have arrived shortly before the last leader stopped. In a balanced cluster, this changes nothing.
 */
import type { Cancel } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { runInSlices } from '../../../lib/slices.js';
import { isSchedulableOrSuspect } from '../../../model/node/schedulable.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import type { Node, Service, Task } from '../../../proto/types.js';
import { KeyedLoop } from '../../loops/keyed-loop.js';
import type { EventOf, StoreView } from '../../store/types.js';
import type { StoreEventHandlers } from '../../store/watches.js';
import { planFirstServiceMoves } from './plan.js';
import { requestTaskMoves, sortServicesByName, isReplicated } from './rebalance.js';

/** The loop's work queue has only this key, since the loop handles one service at a time. */
const ONLY_KEY = 'next service';

export class RebalanceOnJoin extends KeyedLoop {
  readonly name = 'rebalance-on-join';
  /**
   * The services that have not been checked since the last arrival, sorted by name. Each arrival replaces the array.
   */
  #dueServiceIds: readonly string[] = [];
  #cancelDebounce: Cancel | undefined;

  override async stop(): Promise<void> {
    const stopped = super.stop(); // first, so that no later arrival sets the timer again
    this.#cancelDebounce?.();
    this.#dueServiceIds = [];
    await stopped;
  }

  protected readonly watches: StoreEventHandlers = {
    node: (event) => isArrival(event) && this.enqueueAll(),
    task: (event) => this.#dueServiceIds.length > 0 && isEndOfMove(event) && this.enqueue(ONLY_KEY),
  };
  /** Enqueues the services that have opted in, once no node has arrived for a while. */
  protected enqueueAll(): void {
    this.#cancelDebounce?.();
    this.#cancelDebounce = this.options.clock.after(limits.rebalance_settling_ms, () => {
      this.#dueServiceIds = listOptedInServices(this.options.store.view).map(({ id }) => id);
      this.enqueue(ONLY_KEY);
    });
  }
  /**
   * Moves tasks of one service that needs it, unless moves are in progress. `runInSlices` spreads the planning over
   * several turns of the event loop.
   */
  protected async reconcile(): Promise<void> {
    const { store, clock, log } = this.options;
    while (this.#dueServiceIds.length > 0 && !isAnyMoving(store.view)) {
      const due = this.#dueServiceIds;
      const ids = new Set(due);
      const services = listOptedInServices(store.view).filter(({ id }) => ids.has(id));
      const planned = await runInSlices(planFirstServiceMoves(store.view, services), clock);
      const moves = await requestTaskMoves(this.options, planned);
      const [first] = planned;
      if (first) log.info({ service: first.service_name, tasks: moves.length }, 'moving tasks to new nodes');
      // If the array was replaced, a node has arrived meanwhile, and all services are due again.
      if (due === this.#dueServiceIds) this.#dueServiceIds = first ? due.slice(due.indexOf(first.service_id) + 1) : [];
    }
  }
}

const listOptedInServices = (view: StoreView): Service[] =>
  sortServicesByName(
    [...view.services.values()].filter((s) => s.spec.rebalance === 'rebalance_on_join' && isReplicated(s)),
  );

function isAnyMoving(view: StoreView): boolean {
  return listOptedInServices(view).some(({ id }) => [...view.tasks.byService(id)].some(isMoving));
}

const isMoving = (task: Task): boolean => task.relocation !== null && isDesiredToRun(task);

function isArrival(event: EventOf<'node'>): boolean {
  if (event.action === 'remove' || !isSchedulableOrSuspect(event.object)) return false;
  return event.action === 'create' || !isSchedulableOrSuspect(event.old) || hasGainedImage(event.old, event.object);
}

/**
 * Some images come from no registry, and must first be copied to a new node. Only then can the node take tasks that use
 * it. An image's `obstacle` is "" once the node has it.
 */
const hasGainedImage = (old: Node, { images }: Node): boolean =>
  old.images.some(
    (oldImage) =>
      oldImage.obstacle !== '' &&
      images.some((newImage) => newImage.name === oldImage.name && newImage.obstacle === ''),
  );

function isEndOfMove(event: EventOf<'task'>): boolean {
  if (event.action === 'update') return isMoving(event.old) && !isMoving(event.object);
  return event.action === 'remove' && isMoving(event.object);
}
