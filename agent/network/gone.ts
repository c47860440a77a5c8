/**
 * Addresses whose containers have ended, or whose tasks were replaced on a lost node. Connections to them end with the
 * next packet, instead of waiting for answers that never come. An address stays here until a record uses it again, its
 * network is removed, or `network_gone_ms` have passed. Its kernel entries are claimed like all others. So a failed run
 * leaves none behind that would end connections of the next container with this address.
 */
import type { Clock, Millis } from '../../lib/clock.js';
import { canonicalAddress } from '../../lib/ip.js';
import { limits } from '../../lib/limits.js';
import type { NetworkEndpoint } from '../../proto/gen/swarm/v1/NetworkEndpoint.js';
import type { Claims } from './claims.js';
import { entry } from './program.js';
import type { Dirty, Records, Unit } from './records.js';

/**
 * Owners of claimed entries: a record, this node itself, other networks of the engine, or an address whose container
 * has ended.
 */
export type Claimant = Unit | 'host' | 'engine' | 'clamps' | `gone/${string}`;

export class Gone {
  readonly #clock: Clock;
  readonly #records: Records;
  readonly #known = new Map<string, { until: Millis; networkId: string }>();
  #ownContainers: ReadonlySet<string> = new Set();

  constructor(clock: Clock, records: Records) {
    this.#clock = clock;
    this.#records = records;
  }

  /**
   * Addresses of containers that users run by hand on this node. It knows them before any other node, and before there
   * is a record.
   */
  set ownContainers(addresses: ReadonlySet<string>) {
    this.#ownContainers = addresses;
  }

  /** Whether the container with this address has ended, and no other one has it yet. */
  has(address: string): boolean {
    return this.#known.has(address) && !this.#isAssigned(address);
  }
  /**
   * Claims entries for the endpoints that have ended. Adds to `touched` the keys whose value may have changed. Returns
   * the new addresses, each with its endpoint.
   */
  note({ endpoints }: Dirty, want: Claims<Claimant>, touched: Set<string>): Map<string, NetworkEndpoint> {
    const ended = new Map<string, NetworkEndpoint>();
    const now = this.#clock.monotonic();
    for (const [address, { until, networkId }] of this.#known) {
      if (until > now && this.#records.networks.has(networkId) && !this.#isAssigned(address)) continue;
      this.#known.delete(address);
      want.claim(`gone/${address}`, new Map(), touched);
    }
    for (const { before, after } of endpoints.values()) {
      const endpoint = before ?? after;
      if (!endpoint || !this.#records.networks.has(endpoint.network_id)) continue;
      for (const address of endpoint.addresses) {
        if (this.#isAssigned(address)) continue;
        if (this.#known.size >= limits.network_gone_max) return ended;
        ended.set(address, endpoint);
        this.#known.set(address, { until: now + limits.network_gone_ms, networkId: endpoint.network_id });
        const element = address.includes(':')
          ? entry.element('gone6', canonicalAddress(address))
          : entry.element('gone', address);
        want.claim(`gone/${address}`, new Map([[element, '']]), touched);
      }
    }
    return ended;
  }

  #isAssigned(address: string): boolean {
    return this.#records.isAssigned(address) || this.#ownContainers.has(address);
  }
}
