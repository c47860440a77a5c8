/**
 * A "frame" is one sample of a node's resource usage, in the compact form in which the leader keeps it: 24 bytes per
 * task. A `Use` is one task's or service's resource usage, with an optional value for each measure.
 */
import { addUsage, MEASURES, type Use } from '../../../model/usage/use.js';
import type { HostSample } from '../../../proto/gen/swarm/v1/HostSample.js';
import type { Task } from '../../../proto/types.js';

/** The tasks of a frame. They seldom change, so a node's frames share one list. */
type TaskList = readonly { id: string; service_id: string }[];

export class UsageFrame {
  /** The number of the sampling period (a time slot, not a task's slot), counted from the Unix epoch. */
  readonly slot: number;
  /** The usage of the host as a whole. */
  readonly host: HostSample | null;
  readonly #tasks: TaskList;
  /**
   * For each task, a row with one value for each of MEASURES (CPU, memory, network and disk traffic). NaN: not
   * measured.
   */
  readonly #values: Float32Array;

  /** `previous`: the node's last frame. */
  constructor(
    slot: number,
    host: HostSample | null,
    usageByTask: ReadonlyMap<Task, Use>,
    previous: UsageFrame | undefined,
  ) {
    this.slot = slot;
    this.host = host;
    const tasks = [...usageByTask.keys()];
    const previousTasks = previous ? previous.#tasks : [];
    const hasSameTasks =
      previousTasks.length === tasks.length && tasks.every(({ id }, i) => id === previousTasks[i]?.id);
    this.#tasks = hasSameTasks ? previousTasks : tasks.map(({ id, service_id }) => ({ id, service_id }));
    this.#values = new Float32Array(tasks.length * MEASURES.length);
    let offset = 0;
    for (const usage of usageByTask.values())
      for (const measure of MEASURES) this.#values[offset++] = usage[measure] ?? NaN;
  }

  findTaskUsage(taskId: string): Use | undefined {
    const row = this.#tasks.findIndex(({ id }) => id === taskId);
    return row < 0 ? undefined : this.#readRow(row);
  }

  /** Adds each task's usage to the sum of its service. */
  addTo(services: Map<string, Use>): Map<string, Use> {
    this.#tasks.forEach(({ service_id }, row) =>
      services.set(service_id, addUsage(services.get(service_id) ?? {}, this.#readRow(row))),
    );
    return services;
  }

  #readRow(row: number): Use {
    const usage: Use = {};
    let offset = row * MEASURES.length;
    for (const measure of MEASURES) {
      const value = this.#values[offset++] ?? NaN;
      if (!Number.isNaN(value)) usage[measure] = value;
    }
    return usage;
  }
}
