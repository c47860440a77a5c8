/**
 * Maintains the cluster summary (which browsers request under the name `picture`): a slim copy of nodes, services,
 * tasks and health. It is computed once from the mirror, the server's cache of the cluster state, and its changes are
 * published to all browser tabs.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Cancel, Millis } from '../../../lib/clock.js';
import { getErrorMessage } from '../../../lib/errors.js';
import type { WatchEvent } from '../../../proto/gen/swarm/v1/WatchEvent.js';
import type {
  ClusterSummaryUpdate,
  NodeSummary,
  ServiceSummary,
  SummaryOutage,
  TableChange,
  TaskSummary,
} from '../../protocol/picture.js';
import { createSharedCall, type WebUiBackend } from '../backend.js';
import type { ClusterMirror } from '../mirror.js';
import { repeatOnChange, type RefreshInterval } from '../repeat.js';
import { isInSummary, toNodeSummary, toServiceSummary, toTaskSummary } from './summaries.js';

/** Changes are batched for this long. */
const BATCH_DELAY_MS: Millis = 100;
/**
 * Health is also polled without changes, since it depends on time. The same call shows whether the manager has a
 * quorum.
 */
const HEALTH_INTERVAL: RefreshInterval = { minMs: 200, maxMs: 2_000 };
/**
 * A health call that takes longer is reported as an outage. The call is slow only while the manager waits for a leader,
 * and a normal election takes less time than this.
 */
const HEALTH_TIMEOUT_MS: Millis = 3_000;

export class ClusterSummaryPublisher {
  readonly #backend: WebUiBackend;
  readonly #mirror: ClusterMirror;
  readonly #nodes = new SummaryTable<NodeSummary>();
  readonly #services = new SummaryTable<ServiceSummary>();
  readonly #tasks = new SummaryTable<TaskSummary>();
  readonly #listeners = new Set<(update: ClusterSummaryUpdate) => void>();
  #health: ClusterSummaryUpdate['health'];
  #traffic: NonNullable<ClusterSummaryUpdate['traffic']> = [];
  /** Set while this server cannot confirm that the summary is current. */
  #outage: SummaryOutage | null = null;
  /** When the summary was last known to be current. */
  #confirmedAt: Millis | null = null;
  #cancelBatchTimer: Cancel | undefined;

  constructor(backend: WebUiBackend, mirror: ClusterMirror) {
    this.#backend = backend;
    this.#mirror = mirror;
  }

  /** Follows the mirror and the cluster's health. Rejects when `signal` is aborted. */
  async run(signal: AbortSignal): Promise<never> {
    const unsubscribe = this.#mirror.onChange((event) => (event ? this.#markDirty(event) : this.#rebuildAll()));
    try {
      const { clock } = this.#backend;
      return await repeatOnChange({ mirror: this.#mirror, clock }, signal, HEALTH_INTERVAL, () =>
        this.#pollHealth(signal),
      );
    } finally {
      unsubscribe();
      this.#cancelBatchTimer?.();
    }
  }

  /** Returns the complete summary so far. The updates that listeners get later apply on top of it. */
  getSnapshot(): ClusterSummaryUpdate {
    return {
      ...(this.#mirror.isLoaded && {
        isWhole: true,
        nodes: this.#nodes.getSnapshot(),
        services: this.#services.getSnapshot(),
        tasks: this.#tasks.getSnapshot(),
      }),
      ...(this.#health && { health: this.#health, traffic: this.#traffic }),
      outage: this.#outage,
    };
  }

  onChange(listener: (update: ClusterSummaryUpdate) => void): Cancel {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  #markDirty({ node, service, task }: WatchEvent): void {
    const { tasks } = this.#mirror.state;
    if (node) this.#nodes.markDirty(node.id);
    if (service) this.#services.markDirty(service.id);
    // The summary of a task depends on its node and its service.
    for (const affected of task ? [task] : node ? tasks.byNode(node.id) : tasks.byService(service?.id ?? '')) {
      this.#tasks.markDirty(affected.id);
      this.#services.markDirty(affected.service_id);
    }
    this.#cancelBatchTimer ??= this.#backend.clock.after(BATCH_DELAY_MS, () => {
      this.#cancelBatchTimer = undefined;
      this.#publish(this.#refreshDirty());
    });
  }

  #rebuildAll(): void {
    const { nodes, services, tasks } = this.#mirror.state;
    this.#nodes.markAllDirty(nodes.values());
    this.#services.markAllDirty(services.values());
    this.#tasks.markAllDirty(tasks.values());
    this.#refreshDirty();
    this.#publish(this.getSnapshot());
  }

  #refreshDirty(): ClusterSummaryUpdate {
    const { state } = this.#mirror;
    const nodes = this.#nodes.refresh((id) => {
      const node = state.nodes.get(id);
      return node && toNodeSummary(node, this.#health?.leader_id ?? '');
    });
    const services = this.#services.refresh((id) => {
      const service = state.services.get(id);
      return service && toServiceSummary(service, state);
    });
    const tasks = this.#tasks.refresh((id) => {
      const task = state.tasks.get(id);
      return task && isInSummary(task, state) ? toTaskSummary(task, state) : undefined;
    });
    return { ...(nodes && { nodes }), ...(services && { services }), ...(tasks && { tasks }) };
  }

  /** `is_own_copy` means that the manager has no quorum, and has answered from its own replica of the store. */
  async #pollHealth(signal: AbortSignal): Promise<void> {
    const { cluster, clock } = this.#backend;
    const cancel = clock.after(HEALTH_TIMEOUT_MS, () =>
      this.#setOutage(this.#outage?.why ?? 'the managers do not answer'),
    );
    try {
      const { time: _, traffic, ...health } = await cluster.getHealth({}, createSharedCall(signal));
      if (!isDeepStrictEqual(health, this.#health)) this.#setHealth(health);
      if (!isDeepStrictEqual(traffic, this.#traffic)) this.#publish({ traffic: (this.#traffic = traffic) });
      this.#setOutage(health.is_own_copy ? 'this manager has no majority' : this.#mirror.failure?.message);
    } catch (error) {
      this.#setOutage(getErrorMessage(error));
    } finally {
      cancel();
    }
  }

  #setHealth(health: NonNullable<ClusterSummaryUpdate['health']>): void {
    for (const id of [this.#health?.leader_id, health.leader_id]) if (id) this.#nodes.markDirty(id);
    this.#health = health;
    this.#publish({ ...this.#refreshDirty(), health });
  }

  #setOutage(reason: string | undefined): void {
    if (reason === undefined) this.#confirmedAt = this.#backend.clock.now();
    if (reason === this.#outage?.why) return;
    this.#outage = reason === undefined ? null : { since: this.#confirmedAt, why: reason };
    this.#publish({ outage: this.#outage });
  }

  #publish(update: ClusterSummaryUpdate): void {
    if (Object.keys(update).length > 0) for (const listener of this.#listeners) listener(update);
  }
}

/**
 * Holds the summaries of one kind of object as the browser tabs last got them, and tracks which of them may be outdated
 * (dirty).
 */
class SummaryTable<Row extends { id: string }> {
  readonly #rows = new Map<string, Row>();
  readonly #dirtyIds = new Set<string>();

  markDirty(id: string): void {
    this.#dirtyIds.add(id);
  }
  /** Marks these objects, and all existing rows, as dirty. */
  markAllDirty(objects: Iterable<{ id: string }>): void {
    for (const { id } of [...objects, ...this.#rows.values()]) this.markDirty(id);
  }

  /** Recomputes the dirty rows. Returns the changes, or undefined if there are none. */
  refresh(computeRow: (id: string) => Row | undefined): TableChange<Row> | undefined {
    const change: TableChange<Row> = { put: [], remove: [] };
    for (const id of this.#dirtyIds) {
      const row = computeRow(id);
      if (isDeepStrictEqual(row, this.#rows.get(id))) continue;
      if (row) {
        this.#rows.set(id, row);
        change.put.push(row);
      } else {
        this.#rows.delete(id);
        change.remove.push(id);
      }
    }
    this.#dirtyIds.clear();
    return change.put.length + change.remove.length > 0 ? change : undefined;
  }

  getSnapshot(): TableChange<Row> {
    return { put: [...this.#rows.values()], remove: [] };
  }
}
