/**
 * The allocator: gives networks, services, tasks and nodes their addresses.
 *
 * Owns: `state` of networks, `endpoint` of services, `networks` of tasks, `attachments` of nodes; the one-time creation
 * of the routing mesh's network.
 * Watches: networks; services whose specification or endpoint changes; tasks that wait for addresses or free them;
 * nodes that join and leave.
 * Writes: what it owns, and `status.err` of tasks for which no address is left.
 * Never: moves an address, or takes one from an existing object; lets a task continue (the orchestrator does); changes
 * a specification, except that of the network that it creates itself.
 *
 * Events keep a table of all addresses up to date (address-table.ts). It is built from the store at each start, so
 * that a new leader assigns nothing twice.
 */
import { SwarmError } from '../../lib/errors.js';
import { newId } from '../../lib/id.js';
import { limits } from '../../lib/limits.js';
import { sameMessage } from '../../proto/objects.js';
import type { Service, Task } from '../../proto/types.js';
import { isPassing, KeyedLoop, type LoopOptions } from '../keyed-loop.js';
import { holdsAddresses, isUsable } from '../../model/network/needs.js';
import { fitTransaction } from '../store/transaction.js';
import type { StoreEvent } from '../store/types.js';
import { AddressTable } from './address-table.js';
import { allocate, nothingDue, type Due } from './decide.js';
import { isWaiting } from './tasks.js';

const EVERYTHING = 'what is due';

export class Allocator extends KeyedLoop {
  readonly name = 'allocator';
  #table: AddressTable;
  #due = nothingDue();
  /** Objects that wait until something is freed. */
  #short = nothingDue();

  constructor(options: LoopOptions) {
    super(options);
    this.#table = new AddressTable(options.store.view);
  }

  protected async reconcile(): Promise<void> {
    const due = this.#due;
    this.#due = nothingDue();
    let written: number;
    try {
      written = await this.#give(due);
    } catch (error) {
      merge(due, this.#due); // the loop runs again after a pause
      throw error;
    }
    // Level-triggered: another run finds what did not fit, or what depends on the values that were just assigned.
    if (written === 0) return;
    merge(due, this.#due);
    this.mark(EVERYTHING);
  }
  /**
   * Returns how many changes were written. If the store refuses them, it tries them in halves, so that one object does
   * not block the others.
   */
  async #give(due: Due): Promise<number> {
    const { store, random, log } = this.options;
    let written = 0;
    try {
      await store.update((view) => {
        const decided = allocate(view, this.#table, due, () => newId(random), limits.transaction_changes_max);
        written = decided.changes.length;
        // In the same turn, so that everything freed from here on is noticed.
        if (written === 0) merge(decided.short, this.#short);
        return fitTransaction(decided.changes);
      });
      return written;
    } catch (error) {
      if (!(error instanceof SwarmError) || isPassing(error)) throw error;
      const halves = halvesOf(due);
      if (halves) return (await this.#give(halves[0])) + (await this.#give(halves[1]));
      merge(due, this.#short); // another service may be in conflict with it
      log.error(
        { loop: this.name, ids: KINDS.flatMap((kind) => [...due[kind]]), err: error },
        'addresses refused; waits for the next change',
      );
      return 0;
    }
  }

  /** The only walk over all tasks. */
  protected markAll(): void {
    const { view } = this.options.store;
    this.#table = new AddressTable(view);
    this.#short = nothingDue();
    this.#due = {
      networks: idsOf(view.networks.values()),
      nodes: idsOf(view.nodes.values()),
      services: idsOf(view.services.values()),
      tasks: idsOf([...view.tasks.values()].filter(isWaiting)),
    };
    this.mark(EVERYTHING);
  }
  /** Called when something was freed, or has become usable. */
  #retry(): void {
    if (Object.values(this.#short).every((ids: Set<string>) => ids.size === 0)) return;
    merge(this.#short, this.#due);
    this.#short = nothingDue();
    this.mark(EVERYTHING);
  }
  #markDue(kind: keyof Due, ids: Iterable<string>): void {
    for (const id of ids) {
      this.#due[kind].add(id);
      this.mark(EVERYTHING);
    }
  }

  protected take(event: StoreEvent): void {
    const { view } = this.options.store;
    if (this.#table.apply(event)) this.#retry();
    switch (event.kind) {
      case 'network': {
        const { id, spec } = event.object;
        // A service that publishes ports has an address in the mesh's network without naming that network.
        if (spec.ingress && (event.action === 'remove' || isUsable(event.object)))
          this.#markDue('services', idsOf(view.services.values()));
        if (event.action === 'remove') this.#retry();
        else if (isUsable(event.object)) this.#markDue('services', idsOf(view.services.byNetwork(id)));
        else this.#markDue('networks', [id]);
        // A removed network also frees the ranges that nodes had in it.
        if (event.action === 'remove' || isUsable(event.object)) this.#markDue('nodes', idsOf(view.nodes.values()));
        return;
      }
      case 'service':
        if (event.action === 'remove') return this.#retry(); // its ports are free
        if (event.action === 'create' || changesEndpoint(event.old, event.object))
          this.#markDue('services', [event.object.id]);
        // Its tasks wait for it.
        return this.#retry();
      case 'task':
        return this.#noteTask(event);
      case 'node':
        if (event.action === 'create' || (event.action === 'update' && isDetached(event.old, event.object)))
          this.#markDue('nodes', [event.object.id]);
        return;
      case 'cluster':
      case 'volume':
      case 'backup_target':
        return this.mark(EVERYTHING);
      case 'service_revision':
      case 'stack_revision':
      case 'incident':
      case 'notice':
      case 'silence':
      case 'alert_channel':
      case 'grant':
      case 'secret':
      case 'config':
        return;
    }
  }
  #noteTask(event: StoreEvent & { kind: 'task' }): void {
    const { object: task } = event;
    if (event.action !== 'remove' && isWaiting(task)) this.#markDue('tasks', [task.id]);
    const earlier = event.action === 'update' ? event.old : task;
    const hasLeft = holdsAddresses(earlier) && (event.action === 'remove' || !holdsAddresses(task));
    const service = hasLeft ? this.options.store.view.services.get(task.service_id) : undefined;
    if (service && isLeftBehind(task, service)) this.#markDue('services', [service.id]);
  }
}

const idsOf = (objects: Iterable<{ id: string }>): Set<string> => new Set([...objects].map(({ id }) => id));

const KINDS = ['networks', 'nodes', 'services', 'tasks'] as const;

function merge(from: Due, into: Due): void {
  for (const kind of KINDS) for (const id of from[kind]) into[kind].add(id);
}

/** Splits the objects into two halves. Undefined if there are fewer than two. */
function halvesOf(due: Due): [Due, Due] | undefined {
  const all = KINDS.flatMap((kind) => [...due[kind]].map((id) => ({ kind, id })));
  if (all.length < 2) return undefined;
  const halves: [Due, Due] = [nothingDue(), nothingDue()];
  for (const [at, { kind, id }] of all.entries()) halves[at < all.length / 2 ? 0 : 1][kind].add(id);
  return halves;
}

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
