/** Chooses the published port where a specification names none. */
import type { PortConfig } from '../../../proto/types.js';
import { listReservedPorts } from '../../rules/networks/reserved-ports.js';
import { getPortKey } from '../../store/ports.js';
import type { StoreView } from '../../store/types.js';
import { FREE_PORT, type AllocationShortage } from './wait-list.js';

// As in Docker (swarmkit's portallocator): below the ports that clients use for outgoing connections.
const PORT_FIRST = 30_000;
const PORT_LAST = 32_767;
export const NO_PORT_LEFT: AllocationShortage = {
  resource: FREE_PORT,
  message: `published ports ${PORT_FIRST} to ${PORT_LAST} are all in use`,
};

/**
 * Searches for free ports. The allocator, which assigns ports and addresses to services, creates one instance for each
 * of its passes. An instance tries each port only once.
 */
export class PortSearch {
  readonly #view: StoreView;
  /** By protocol: the port at which the search continues. */
  readonly #nextPort = new Map<string, number>();
  /** The ports that the swarm reserves for itself, such as "tcp/2377", each with its purpose. */
  #reserved: ReadonlyMap<string, string> | undefined;

  constructor(view: StoreView) {
    this.#view = view;
  }
  /** Returns `requested` with the lowest free port, or undefined if there is none. */
  take(requested: PortConfig): PortConfig | undefined {
    this.#reserved ??= listReservedPorts(this.#view);
    for (let number = this.#nextPort.get(requested.protocol) ?? PORT_FIRST; number <= PORT_LAST; number++) {
      this.#nextPort.set(requested.protocol, number + 1);
      const port = { ...requested, published_port: number };
      const key = getPortKey(port);
      const [serviceWithPort] = this.#view.services.byPort(key);
      if (!serviceWithPort && !this.#reserved.has(key)) return port;
    }
    return undefined;
  }
}
