/** For how long each host has been in or out of touch with the managers, and which tasks have reached it. */
import type { Clock, Millis } from '../../../lib/clock.js';
import type { Assignments } from '../../../proto/gen/swarm/v1/Assignments.js';
import type { Cluster } from '../cluster.js';
import type { Machine } from '../host/machine.js';

export class Contacts {
  readonly #cluster: Cluster;
  readonly #clock: Clock;
  readonly #states = new Map<Machine, { isConnected: boolean; since: Millis }>();
  readonly #tasks = new Map<string, Machine>();

  constructor(cluster: Cluster, clock: Clock) {
    this.#cluster = cluster;
    this.#clock = clock;
  }

  look(): void {
    for (const host of this.#cluster.hosts) {
      const isConnected = this.#cluster.isConnected(host);
      if (this.#states.get(host)?.isConnected !== isConnected)
        this.#states.set(host, { isConnected, since: this.#clock.now() });
    }
  }
  noteAssignments(host: Machine, { update_tasks }: Assignments): void {
    for (const { id } of update_tasks) this.#tasks.set(id, host);
  }

  connectedFor(host: Machine): Millis {
    return this.#timeIn(host, true);
  }
  awayFor(host: Machine): Millis {
    return this.#timeIn(host, false);
  }
  /** Returns the ids of all tasks that other hosts have got so far. */
  tasksBeside(host: Machine | undefined): string[] {
    return [...this.#tasks].flatMap(([id, receiver]) => (receiver === host ? [] : id));
  }

  #timeIn(host: Machine, isConnected: boolean): Millis {
    const state = this.#states.get(host);
    return state?.isConnected === isConnected ? this.#clock.now() - state.since : 0;
  }
}
