/**
 * The allocator: the leader's loop that gives networks, services, tasks and nodes their IP addresses.
 *
 * It writes `state` of networks, `endpoint` of services, `networks` of tasks and `attachments` of nodes. A task that
 * waited only for addresses becomes `pending` in the same write. A task for which no address is left gets `status.err`.
 * The allocator never moves an address, takes one from an existing object, or changes a user's specification.
 *
 * An object that lacks a resource (a subnet, a port, an address) waits in the queue until `wake` is called for that
 * resource. Events keep a table of all addresses up to date (address-table.ts). That table is loaded from the cluster
 * store at each start, so that a new leader assigns nothing twice.
 */
import { SwarmError } from '../../../lib/errors.js';
import { runInSlices } from '../../../lib/slices.js';
import { holdsAddresses, isNetworkUsable, usesMesh } from '../../../model/network/needs.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { Service, Task } from '../../../proto/types.js';
import { commitFirstBatch } from '../../loops/commit-batches.js';
import { isTransient, KeyedLoop, type LoopOptions } from '../../loops/keyed-loop.js';
import type { EventOf, StoreEvent } from '../../store/types.js';
import type { StoreEventHandlers } from '../../store/watches.js';
import { AddressTable } from './address-table.js';
import { AllocationQueue, splitBatch } from './allocation-queue.js';
import { allocate, ALLOCATION_KINDS, type AllocationBatch } from './decide.js';
import { AddressDraft } from './draft.js';
import { needsAddresses } from './tasks.js';
import { ANY_CHANGE, getAddressResource, INGRESS_ADDRESSES, FREE_PORT, FREE_SUBNET } from './wait-list.js';

/** The loop's only key. The objects that need work are tracked in `#queue` instead. */
const WORK_QUEUE_KEY = 'what is due';

export class Allocator extends KeyedLoop {
  readonly name = 'allocator';
  #table: AddressTable;
  #queue = new AllocationQueue();

  constructor(options: LoopOptions) {
    super(options);
    this.#table = new AddressTable(options.store.view);
  }

  /** Allocates for one batch of objects. First wakes the objects that wait for addresses which have been freed. */
  protected async reconcile(): Promise<void> {
    const { store, clock } = this.options;
    while (!this.#table.isLoaded) await runInSlices(this.#table.loading, clock);
    this.#queue.wakeForFreed(new AddressDraft(this.#table), () => toIds(store.view.nodes.values()));
    const batch = this.#queue.takeBatch();
    const stillWaits = (id: string): boolean => {
      const task = store.view.tasks.get(id);
      return task !== undefined && needsAddresses(task);
    };
    try {
      // If anything was written, queue the batch again: some objects may not have fitted into the transaction, or may
      // depend on the values that were just assigned.
      if ((await this.#allocateBatch(batch)) > 0)
        this.#queue.addAll({ ...batch, tasks: batch.tasks.filter(stillWaits) });
    } catch (error) {
      this.#queue.addAll(batch); // the loop retries after a delay
      throw error;
    }
    this.#enqueueIfDue();
  }
  /**
   * Returns how many changes were written. If the store refuses them, retries them in halves, so that one object does
   * not block the others. A single refused object waits for the next change of any service or network (ANY_CHANGE).
   */
  async #allocateBatch(batch: AllocationBatch): Promise<number> {
    const { store, clock, log } = this.options;
    let written = 0;
    try {
      await commitFirstBatch(store, (view) => {
        // The cluster store's whole content was replaced meanwhile, so all objects have been queued again.
        if (!this.#table.isLoaded) return [];
        const result = allocate({ view, now: clock.now() }, this.#table, batch);
        written = result.changes.length;
        // Record the shortages in the same tick as the decision, so that no address that is freed afterwards goes
        // unnoticed.
        if (written === 0) this.#queue.recordShortages(result);
        return result.changes;
      });
      return written;
    } catch (error) {
      if (!(error instanceof SwarmError) || isTransient(error)) throw error;
      const halves = splitBatch(batch);
      if (halves) return (await this.#allocateBatch(halves[0])) + (await this.#allocateBatch(halves[1]));
      for (const kind of ALLOCATION_KINDS) for (const id of batch[kind]) this.#queue.setAwaited(kind, id, [ANY_CHANGE]);
      log.error(
        { loop: this.name, ids: ALLOCATION_KINDS.flatMap((kind) => batch[kind]), err: error },
        'addresses refused; waits for the next change',
      );
      return 0;
    }
  }

  protected enqueueAll(): void {
    const { view } = this.options.store;
    this.#table = new AddressTable(view);
    this.#queue = new AllocationQueue();
    this.#queue.addAll({
      networks: toIds([...view.networks.values()].filter((network) => !isNetworkUsable(network))),
      nodes: toIds(view.nodes.values()),
      services: toIds(view.services.values()),
      tasks: toIds([...view.tasks.values()].filter(needsAddresses)),
    });
    this.enqueue(WORK_QUEUE_KEY);
  }
  #enqueueIfDue(): void {
    if (!this.#queue.isEmpty) this.enqueue(WORK_QUEUE_KEY);
  }

  protected readonly watches: StoreEventHandlers = {
    cluster: () => {
      this.#queue.wake(FREE_SUBNET); // its address pools may have changed
      this.#enqueueIfDue();
    },
    network: (event) => this.#handleEvent(event, () => this.#handleNetworkEvent(event)),
    node: (event) => this.#handleEvent(event, () => this.#handleNodeEvent(event)),
    service: (event) => this.#handleEvent(event, () => this.#handleServiceEvent(event)),
    task: (event) => this.#handleEvent(event, () => this.#handleTaskEvent(event)),
  };
  /**
   * `mesh` has the networks of the routing mesh: the ingress network, and the extension networks that add addresses to
   * it.
   */
  #handleEvent(event: StoreEvent, handle: () => void): void {
    for (const id of this.#table.apply(event)) {
      this.#queue.markFreed(id);
      if (this.#table.mesh.has(id)) this.#queue.markFreed(INGRESS_ADDRESSES);
    }
    handle();
    this.#enqueueIfDue();
  }
  #handleNetworkEvent({ action, object: network }: EventOf<'network'>): void {
    const { view } = this.options.store;
    const queue = this.#queue;
    const { id, spec } = network;
    for (const resource of [getAddressResource(network), ANY_CHANGE]) queue.wake(resource);
    if (action === 'remove') {
      queue.forgetNetwork(id);
      queue.wake(FREE_SUBNET);
    } else if (!isNetworkUsable(network)) return queue.add('networks', [id]);
    queue.add('services', toIds(view.services.byNetwork(id)));
    // A service that publishes ports has an address in the ingress network without naming that network.
    if (spec.ingress)
      queue.add('services', toIds([...view.services.values()].filter((service) => usesMesh(service.spec))));
    if (spec.ingress || spec.attachable) queue.add('nodes', toIds(view.nodes.values()));
  }
  #handleNodeEvent(event: EventOf<'node'>): void {
    const { object: node } = event;
    if (event.action === 'remove') {
      this.#queue.setAwaited('nodes', node.id, []);
      this.#queue.wake(FREE_SUBNET); // its address may have blocked a subnet
    } else if (event.action === 'create' || hasLostAttachment(event.old, node)) this.#queue.add('nodes', [node.id]);
  }
  #handleServiceEvent(event: EventOf<'service'>): void {
    const { id } = event.object;
    for (const resource of [FREE_PORT, ANY_CHANGE]) this.#queue.wake(resource); // it may have given up a port
    if (event.action === 'update' && !changesEndpoint(event.old, event.object)) return;
    this.#queue.add('services', [id]);
    this.#queue.wake(id); // its waiting tasks
  }
  #handleTaskEvent(event: EventOf<'task'>): void {
    const { object: task } = event;
    if (event.action !== 'remove' && needsAddresses(task)) this.#queue.add('tasks', [task.id]);
    else this.#queue.setAwaited('tasks', task.id, []);
    const earlier = event.action === 'update' ? event.old : task;
    const hasFreedAddresses = holdsAddresses(earlier) && (event.action === 'remove' || !holdsAddresses(task));
    const service = hasFreedAddresses ? this.options.store.view.services.get(task.service_id) : undefined;
    if (service && isInFormerNetwork(task, service)) this.#queue.add('services', [service.id]);
  }
}

const toIds = (objects: Iterable<{ id: string }>): string[] => Array.from(objects, ({ id }) => id);

const changesEndpoint = (old: Service, service: Service): boolean =>
  old.spec_version.index !== service.spec_version.index ||
  old.update_status?.state !== service.update_status?.state ||
  !isSameMessage(old.endpoint, service.endpoint);

const hasLostAttachment = (old: { attachments: unknown[] }, node: { attachments: unknown[] }): boolean =>
  node.attachments.length < old.attachments.length;

/**
 * Whether the task is in a network that its service's specification has left. With the last such task, the service's
 * virtual address there is removed.
 */
function isInFormerNetwork(task: Task, { spec, endpoint }: Service): boolean {
  const ids = spec.task_template.networks.map(({ target }) => target);
  return (
    endpoint?.virtual_ips.some(
      ({ network_id: id }) => !ids.includes(id) && task.networks.some(({ network_id }) => network_id === id),
    ) ?? false
  );
}
