/** The cables between hosts. A host is its IP address. */
import type { Cancel } from '../../../lib/clock.js';
import type { Surroundings } from '../surroundings.js';

export class Network {
  readonly around: Surroundings;
  /** Whether the host's firewall drops connections to its cluster port while no manager listens there. */
  dropsProbes: (host: string) => boolean = () => false;
  readonly #cuts = new Set<readonly [one: string, others: readonly string[]]>();
  readonly #watchers = new Set<() => void>();

  constructor(around: Surroundings) {
    this.around = around;
  }

  /** Drops all packets between `one` and each of the others, until it is cancelled. */
  cut(one: string, others: readonly string[]): Cancel {
    const cut = [one, others.filter((other) => other !== one)] as const;
    this.#cuts.add(cut);
    this.#changed();
    return () => {
      if (this.#cuts.delete(cut)) this.#changed();
    };
  }
  isCut(a: string, b: string): boolean {
    for (const [one, others] of this.#cuts)
      if ((one === a && others.includes(b)) || (one === b && others.includes(a))) return true;
    return false;
  }
  /** Calls `watcher` when a cut begins or ends. */
  watch(watcher: () => void): Cancel {
    this.#watchers.add(watcher);
    return () => void this.#watchers.delete(watcher);
  }
  #changed(): void {
    for (const watcher of [...this.#watchers]) watcher();
  }
}
