/** Chooses the published port where a specification names none. */
import type { PortConfig } from '../../../proto/types.js';
import { reservedPorts } from '../../rules/networks/reserved-ports.js';
import { portKey } from '../../store/ports.js';
import type { StoreView } from '../../store/types.js';
import { PORTS, type Shortage } from './waiting.js';

// As in Docker (swarmkit's portallocator): below the ports that clients use for outgoing connections.
const PORT_FIRST = 30_000;
const PORT_LAST = 32_767;
export const NO_PORT_LEFT: Shortage = {
  of: PORTS,
  message: `published ports ${PORT_FIRST} to ${PORT_LAST} are all in use`,
};

/** An instance serves one pass of the allocator, and visits each port once. */
export class PortSearch {
  readonly #view: StoreView;
  /** By protocol: the port at which the search continues. */
  readonly #next = new Map<string, number>();
  #reserved: ReadonlyMap<string, string> | undefined;

  constructor(view: StoreView) {
    this.#view = view;
  }
  /** Returns `requested` with the lowest free port, or undefined if there is none. */
  take(wanted: PortConfig): PortConfig | undefined {
    this.#reserved ??= reservedPorts(this.#view);
    for (let number = this.#next.get(wanted.protocol) ?? PORT_FIRST; number <= PORT_LAST; number++) {
      this.#next.set(wanted.protocol, number + 1);
      const port = { ...wanted, published_port: number };
      const key = portKey(port);
      const [holder] = this.#view.services.byPort(key);
      if (!holder && !this.#reserved.has(key)) return port;
    }
    return undefined;
  }
}
