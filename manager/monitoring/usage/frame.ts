/** One resource usage sample of a node, in the compact form in which the leader keeps it: 24 bytes per task. */
import { addUse, MEASURES, type Use } from '../../../model/usage/use.js';
import type { HostSample } from '../../../proto/gen/swarm/v1/HostSample.js';
import type { Task } from '../../../proto/types.js';

/** The tasks of a frame. They seldom change, so a node's frames share one list. */
type Roster = readonly { id: string; service_id: string }[];

export class Frame {
  /** The number of the sampling period, counted from the Unix epoch. */
  readonly slot: number;
  readonly host: HostSample | null;
  readonly #roster: Roster;
  /** A row of MEASURES for each task. NaN: not measured. */
  readonly #values: Float32Array;

  /** `previous`: the node's last frame. */
  constructor(slot: number, host: HostSample | null, uses: ReadonlyMap<Task, Use>, before: Frame | undefined) {
    this.slot = slot;
    this.host = host;
    const tasks = [...uses.keys()];
    const known = before ? before.#roster : [];
    const isSame = known.length === tasks.length && tasks.every(({ id }, i) => id === known[i]?.id);
    this.#roster = isSame ? known : tasks.map(({ id, service_id }) => ({ id, service_id }));
    this.#values = new Float32Array(tasks.length * MEASURES.length);
    let at = 0;
    for (const use of uses.values()) for (const measure of MEASURES) this.#values[at++] = use[measure] ?? NaN;
  }

  ofTask(taskId: string): Use | undefined {
    const row = this.#roster.findIndex(({ id }) => id === taskId);
    return row < 0 ? undefined : this.#useIn(row);
  }

  /** Adds each task's usage to the sum of its service. */
  addTo(services: Map<string, Use>): Map<string, Use> {
    this.#roster.forEach(({ service_id }, row) =>
      services.set(service_id, addUse(services.get(service_id) ?? {}, this.#useIn(row))),
    );
    return services;
  }

  #useIn(row: number): Use {
    const use: Use = {};
    let at = row * MEASURES.length;
    for (const measure of MEASURES) {
      const value = this.#values[at++] ?? NaN;
      if (!Number.isNaN(value)) use[measure] = value;
    }
    return use;
  }
}
