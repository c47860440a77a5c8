/**
 * The allocator: gives networks, services, tasks and nodes their addresses.
 *
 * Owns: `state` of networks, `endpoint` of services, `networks` of tasks, `attachments` of nodes; the one-time creation
 * of the routing mesh's network.
 * Watches: networks; services whose specification or endpoint changes; tasks that wait for addresses or free them;
 * nodes that join and leave.
 * Writes: what it owns; `status.err` of tasks for which no address is left; `pending` together with the addresses, if a
 * task waits for nothing else.
 * Never: moves an address, or takes one from an existing object; changes a specification, except
 * that of the network that it creates itself.
 *
 * Events keep a table of all addresses up to date (address-table.ts). It is loaded from the store at each start, so
 * that a new leader assigns nothing twice.
 */
import { SwarmError } from '../../../lib/errors.js';
import { newId } from '../../../lib/id.js';
import { inSlices } from '../../../lib/slices.js';
import { holdsAddresses, isUsable, usesMesh } from '../../../model/network/needs.js';
import { sameMessage } from '../../../proto/objects.js';
import type { Service, Task } from '../../../proto/types.js';
import { commitFirstBatch } from '../../loops/commit-batches.js';
import { isTransient, KeyedLoop, type LoopOptions } from '../../loops/keyed-loop.js';
import type { EventOf, StoreEvent } from '../../store/types.js';
import type { Watches } from '../../store/watches.js';
import { AddressTable } from './address-table.js';
import { Agenda, halvesOf } from './agenda.js';
import { allocate, KINDS, type Due } from './decide.js';
import { Draft } from './draft.js';
import { knowsExtensions } from './nodes.js';
import { isWaiting } from './tasks.js';
import { A_CHANGE, addressesIn, MESH, PORTS, SUBNETS } from './waiting.js';

const EVERYTHING = 'what is due';

export class Allocator extends KeyedLoop {
  readonly name = 'allocator';
  #table: AddressTable;
  #agenda = new Agenda();

  constructor(options: LoopOptions) {
    super(options);
    this.#table = new AddressTable(options.store.view);
  }

  /** Allocates for one batch of objects. */
  protected async reconcile(): Promise<void> {
    const { store, clock } = this.options;
    while (!this.#table.isLoaded) await inSlices(this.#table.loading, clock);
    this.#agenda.offerFreed(new Draft(this.#table), () => idsOf(store.view.nodes.values()));
    const due = this.#agenda.next();
    const stillWaits = (id: string): boolean => {
      const task = store.view.tasks.get(id);
      return task !== undefined && isWaiting(task);
    };
    try {
      // Level-triggered: another run finds what did not fit, or what depends on the values that were just assigned.
      if ((await this.#give(due)) > 0) this.#agenda.addAll({ ...due, tasks: due.tasks.filter(stillWaits) });
    } catch (error) {
      this.#agenda.addAll(due); // the loop retries after a delay
      throw error;
    }
    this.#enqueueIfDue();
  }
  /**
   * Returns how many changes were written. If the store refuses them, retries them in halves, so that one object does
   * not block the others.
   */
  async #give(due: Due): Promise<number> {
    const { store, clock, random, log } = this.options;
    let written = 0;
    try {
      await commitFirstBatch(store, (view) => {
        // The whole store was replaced meanwhile, and everything is due again.
        if (!this.#table.isLoaded) return [];
        const decided = allocate({ view, now: clock.now(), newId: () => newId(random) }, this.#table, due);
        written = decided.changes.length;
        // Synchronously with the decision, so that everything freed from here on is noticed.
        if (written === 0) this.#agenda.settle(decided);
        return decided.changes;
      });
      return written;
    } catch (error) {
      if (!(error instanceof SwarmError) || isTransient(error)) throw error;
      const halves = halvesOf(due);
      if (halves) return (await this.#give(halves[0])) + (await this.#give(halves[1]));
      for (const kind of KINDS) for (const id of due[kind]) this.#agenda.wait(kind, id, [A_CHANGE]);
      log.error(
        { loop: this.name, ids: KINDS.flatMap((kind) => due[kind]), err: error },
        'addresses refused; waits for the next change',
      );
      return 0;
    }
  }

  protected enqueueAll(): void {
    const { view } = this.options.store;
    this.#table = new AddressTable(view);
    this.#agenda = new Agenda();
    this.#agenda.addAll({
      networks: idsOf([...view.networks.values()].filter((network) => !isUsable(network))),
      nodes: idsOf(view.nodes.values()),
      services: idsOf(view.services.values()),
      tasks: idsOf([...view.tasks.values()].filter(isWaiting)),
    });
    this.enqueue(EVERYTHING);
  }
  #enqueueIfDue(): void {
    if (!this.#agenda.isEmpty) this.enqueue(EVERYTHING);
  }

  protected readonly watches: Watches = {
    cluster: () => {
      this.#agenda.wake(SUBNETS); // its address pools may have changed
      this.enqueue(EVERYTHING); // it may lack the ingress network
    },
    network: (event) => this.#take(event, () => this.#noteNetwork(event)),
    node: (event) => this.#take(event, () => this.#noteNode(event)),
    service: (event) => this.#take(event, () => this.#noteService(event)),
    task: (event) => this.#take(event, () => this.#noteTask(event)),
  };
  #take(event: StoreEvent, note: () => void): void {
    for (const id of this.#table.apply(event)) {
      this.#agenda.free(id);
      if (this.#table.mesh.has(id)) this.#agenda.free(MESH);
    }
    note();
    this.#enqueueIfDue();
  }
  #noteNetwork({ action, object: network }: EventOf<'network'>): void {
    const { view } = this.options.store;
    const agenda = this.#agenda;
    const { id, spec } = network;
    for (const what of [addressesIn(network), A_CHANGE]) agenda.wake(what);
    if (action === 'remove') {
      agenda.forget(id);
      agenda.wake(SUBNETS);
    } else if (!isUsable(network)) return agenda.add('networks', [id]);
    agenda.add('services', idsOf(view.services.byNetwork(id)));
    // A service that publishes ports has an address in the ingress network without naming that network.
    if (spec.ingress) agenda.add('services', idsOf([...view.services.values()].filter((one) => usesMesh(one.spec))));
    if (spec.ingress || spec.attachable) agenda.add('nodes', idsOf(view.nodes.values()));
  }
  #noteNode(event: EventOf<'node'>): void {
    const { object: node } = event;
    if (event.action === 'remove') {
      this.#agenda.wait('nodes', node.id, []);
      this.#agenda.wake(SUBNETS); // its address may have blocked a subnet
    } else if (
      event.action === 'create' ||
      isDetached(event.old, node) ||
      knowsExtensions(event.old) !== knowsExtensions(node)
    )
      this.#agenda.add('nodes', [node.id]);
  }
  #noteService(event: EventOf<'service'>): void {
    const { id } = event.object;
    for (const what of [PORTS, A_CHANGE]) this.#agenda.wake(what); // it may have given up a port
    if (event.action === 'update' && !changesEndpoint(event.old, event.object)) return;
    this.#agenda.add('services', [id]);
    this.#agenda.wake(id); // its waiting tasks
  }
  #noteTask(event: EventOf<'task'>): void {
    const { object: task } = event;
    if (event.action !== 'remove' && isWaiting(task)) this.#agenda.add('tasks', [task.id]);
    else this.#agenda.wait('tasks', task.id, []);
    const earlier = event.action === 'update' ? event.old : task;
    const hasLeft = holdsAddresses(earlier) && (event.action === 'remove' || !holdsAddresses(task));
    const service = hasLeft ? this.options.store.view.services.get(task.service_id) : undefined;
    if (service && isLeftBehind(task, service)) this.#agenda.add('services', [service.id]);
  }
}

const idsOf = (objects: Iterable<{ id: string }>): string[] => Array.from(objects, ({ id }) => id);

const changesEndpoint = (old: Service, service: Service): boolean =>
  old.spec_version.index !== service.spec_version.index ||
  old.update_status?.state !== service.update_status?.state ||
  !sameMessage(old.endpoint, service.endpoint);

const isDetached = (old: { attachments: unknown[] }, node: { attachments: unknown[] }): boolean =>
  node.attachments.length < old.attachments.length;

/**
 * Whether the task is in a network that its service's specification has left. With the last such task, the service's
 * virtual address there is removed.
 */
function isLeftBehind(task: Task, { spec, endpoint }: Service): boolean {
  const ids = spec.task_template.networks.map(({ target }) => target);
  return (
    endpoint?.virtual_ips.some(
      ({ network_id: id }) => !ids.includes(id) && task.networks.some(({ network_id }) => network_id === id),
    ) ?? false
  );
}
