/**
 * Maintains the cluster summary (the call `picture`): a slim copy of nodes, services, tasks and health. It is computed
 * once from the mirror, the server's cache of the cluster state, and its changes are published to all browser tabs.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Cancel, Millis } from '../../../lib/clock.js';
import { messageOf } from '../../../lib/errors.js';
import type { WatchEvent } from '../../../proto/gen/swarm/v1/WatchEvent.js';
import type { NodeSummary, Outage, PictureChange, ServiceSummary, TaskSummary } from '../../protocol/picture.js';
import type { Backend } from '../backend.js';
import type { Mirror } from '../mirror.js';
import { repeat, type Pace } from '../repeat.js';
import { isPresent, nodeSummary, serviceSummary, taskSummary } from './summaries.js';
import { Table } from './table.js';

/** Changes are batched for this long. */
const GATHER: Millis = 100;
/**
 * Health is also polled without changes, since it depends on time. The same call shows whether the manager has a
 * quorum.
 */
const HEALTH_PACE: Pace = { least: 200, most: 2_000 };
/**
 * A health call that takes longer is reported as an outage. An election is faster, and so is the call, unless the
 * manager is waiting for a leader.
 */
const HEALTH_LATE: Millis = 3_000;

export class Picture {
  readonly #backend: Backend;
  readonly #mirror: Mirror;
  readonly #nodes = new Table<NodeSummary>();
  readonly #services = new Table<ServiceSummary>();
  readonly #tasks = new Table<TaskSummary>();
  readonly #listeners = new Set<(change: PictureChange) => void>();
  #health: PictureChange['health'];
  #traffic: NonNullable<PictureChange['traffic']> = [];
  #outage: Outage | null = null;
  #confirmedAt: Millis | null = null;
  #gathering: Cancel | undefined;

  constructor(backend: Backend, mirror: Mirror) {
    this.#backend = backend;
    this.#mirror = mirror;
  }

  /** Follows the mirror and the cluster's health. Rejects when `signal` is aborted. */
  async run(signal: AbortSignal): Promise<never> {
    const unsubscribe = this.#mirror.onChange((event) => (event ? this.#mark(event) : this.#replace()));
    try {
      const { clock } = this.#backend;
      return await repeat({ mirror: this.#mirror, clock }, signal, HEALTH_PACE, () => this.#askHealth(signal));
    } finally {
      unsubscribe();
      this.#gathering?.();
    }
  }

  /** Returns the complete summary so far. The updates that listeners get later apply on top of it. */
  whole(): PictureChange {
    return {
      ...(this.#mirror.isLoaded && {
        isWhole: true,
        nodes: this.#nodes.whole(),
        services: this.#services.whole(),
        tasks: this.#tasks.whole(),
      }),
      ...(this.#health && { health: this.#health, traffic: this.#traffic }),
      outage: this.#outage,
    };
  }

  onChange(listener: (change: PictureChange) => void): Cancel {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  #mark({ node, service, task }: WatchEvent): void {
    const { tasks } = this.#mirror.state;
    if (node) this.#nodes.mark(node.id);
    if (service) this.#services.mark(service.id);
    // The summary of a task depends on its node and its service.
    for (const each of task ? [task] : node ? tasks.byNode(node.id) : tasks.byService(service?.id ?? '')) {
      this.#tasks.mark(each.id);
      this.#services.mark(each.service_id);
    }
    this.#gathering ??= this.#backend.clock.after(GATHER, () => {
      this.#gathering = undefined;
      this.#tell(this.#refresh());
    });
  }

  #replace(): void {
    const { nodes, services, tasks } = this.#mirror.state;
    this.#nodes.markAll(nodes.values());
    this.#services.markAll(services.values());
    this.#tasks.markAll(tasks.values());
    this.#refresh();
    this.#tell(this.whole());
  }

  #refresh(): PictureChange {
    const { state } = this.#mirror;
    const nodes = this.#nodes.refresh((id) => {
      const node = state.nodes.get(id);
      return node && nodeSummary(node, this.#health?.leader_id ?? '');
    });
    const services = this.#services.refresh((id) => {
      const service = state.services.get(id);
      return service && serviceSummary(service, state);
    });
    const tasks = this.#tasks.refresh((id) => {
      const task = state.tasks.get(id);
      return task && isPresent(task, state) ? taskSummary(task, state) : undefined;
    });
    return { ...(nodes && { nodes }), ...(services && { services }), ...(tasks && { tasks }) };
  }

  async #askHealth(signal: AbortSignal): Promise<void> {
    const { cluster, clock } = this.#backend;
    const cancel = clock.after(HEALTH_LATE, () => this.#setOutage(this.#outage?.why ?? 'the managers do not answer'));
    try {
      const { time: _, traffic, ...health } = await cluster.getHealth({}, { caller: { kind: 'local' }, signal });
      if (!isDeepStrictEqual(health, this.#health)) this.#setHealth(health);
      if (!isDeepStrictEqual(traffic, this.#traffic)) this.#tell({ traffic: (this.#traffic = traffic) });
      this.#setOutage(health.is_own_copy ? 'this manager has no majority' : this.#mirror.failure?.message);
    } catch (error) {
      this.#setOutage(messageOf(error));
    } finally {
      cancel();
    }
  }

  #setHealth(health: NonNullable<PictureChange['health']>): void {
    for (const id of [this.#health?.leader_id, health.leader_id]) if (id) this.#nodes.mark(id);
    this.#health = health;
    this.#tell({ ...this.#refresh(), health });
  }

  #setOutage(why: string | undefined): void {
    if (why === undefined) this.#confirmedAt = this.#backend.clock.now();
    if (why === this.#outage?.why) return;
    this.#outage = why === undefined ? null : { since: this.#confirmedAt, why };
    this.#tell({ outage: this.#outage });
  }

  #tell(change: PictureChange): void {
    if (Object.keys(change).length > 0) for (const listener of this.#listeners) listener(change);
  }
}
