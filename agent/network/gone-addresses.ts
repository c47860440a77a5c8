/**
 * Tracks "gone" addresses: those whose containers have exited, or whose tasks were replaced on a lost node. They are
 * listed in an nftables set, so that connections to them are reset at the next packet instead of waiting for responses
 * that never come. An address stays gone until the managers assign it to another container, its network is removed, or
 * `network_gone_ms` have passed.
 *
 * The set's elements are part of the desired state, like all other entries that we write to the kernel. So a failed
 * write leaves none behind that would reset connections of the next container with the address.
 */
import type { Clock, Millis } from '../../lib/clock.js';
import { canonicalizeAddress } from '../../lib/ip.js';
import { limits } from '../../lib/limits.js';
import type { NetworkEndpoint } from '../../proto/gen/swarm/v1/NetworkEndpoint.js';
import type { ClaimMap } from './claims.js';
import { entryKey } from './kernel-entries.js';
import type { DirtyRecords, NetworkRecordIndex, NetworkRecordId } from './records.js';

/**
 * Who needs a desired kernel entry: a record from the managers, this node itself, its host's programs, the engine's other networks, the TCP
 * MSS clamps, or a gone address.
 */
export type EntryOwner = NetworkRecordId | 'host' | 'programs' | 'engine' | 'clamps' | `gone/${string}`;

export class GoneAddressTracker {
  readonly #clock: Clock;
  readonly #records: NetworkRecordIndex;
  readonly #addresses = new Map<string, { until: Millis; networkId: string }>();
  #standaloneAddresses: ReadonlySet<string> = new Set();

  constructor(clock: Clock, records: NetworkRecordIndex) {
    this.#clock = clock;
    this.#records = records;
  }

  /**
   * The addresses of this node's standalone containers (`docker run`). The node knows them before any other node, and
   * before there is a record.
   */
  set standaloneAddresses(addresses: ReadonlySet<string>) {
    this.#standaloneAddresses = addresses;
  }

  /** Whether the container with this address has exited, and no other container has the address yet. */
  has(address: string): boolean {
    return this.#addresses.has(address) && !this.#isAssigned(address);
  }
  /**
   * Updates the gone addresses from the changed endpoints (attachments of containers to networks), and returns the
   * newly gone addresses, each with its endpoint.
   *
   * `desired` holds the desired kernel entries. Its `claim` method replaces all entries that one owner needs, and adds
   * the keys of entries that may have changed to `changedKeys`. A gone address needs one element of the nftables set
   * (`gone`, or `gone6` for IPv6), and an expired address needs none.
   */
  update(
    { endpoints }: DirtyRecords,
    desired: ClaimMap<EntryOwner>,
    changedKeys: Set<string>,
  ): Map<string, NetworkEndpoint> {
    const newlyGone = new Map<string, NetworkEndpoint>();
    const now = this.#clock.monotonic();
    for (const [address, { until, networkId }] of this.#addresses) {
      if (until > now && this.#records.networks.has(networkId) && !this.#isAssigned(address)) continue;
      this.#addresses.delete(address);
      desired.claim(`gone/${address}`, new Map(), changedKeys);
    }
    for (const { before, after } of endpoints.values()) {
      const endpoint = before ?? after;
      if (!endpoint || !this.#records.networks.has(endpoint.network_id)) continue;
      for (const address of endpoint.addresses) {
        if (this.#isAssigned(address)) continue;
        if (this.#addresses.size >= limits.network_gone_max) return newlyGone;
        newlyGone.set(address, endpoint);
        this.#addresses.set(address, { until: now + limits.network_gone_ms, networkId: endpoint.network_id });
        const element = address.includes(':')
          ? entryKey.element('gone6', canonicalizeAddress(address))
          : entryKey.element('gone', address);
        desired.claim(`gone/${address}`, new Map([[element, '']]), changedKeys);
      }
    }
    return newlyGone;
  }

  #isAssigned(address: string): boolean {
    return this.#records.isAssigned(address) || this.#standaloneAddresses.has(address);
  }
}
