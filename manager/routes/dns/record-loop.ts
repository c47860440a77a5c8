/**
 * The leader's loop that keeps DNS records, at a DNS provider, pointed at the nodes whose reverse proxies work. It
 * manages the host names of the services' routes in each configured DNS zone. The keys of its work queue are the ids of
 * zones. A zone's "pool" is the node addresses that its host names resolve to. In each "round", the loop reads the zone
 * from its provider, sends the changes, and stores the zone's status.
 *
 * It only changes records that a TXT record marks as this cluster's, unless a user has allowed it to take over a host
 * name (`takeovers`). It never removes the last address of a host name that is still wanted.
 */
import { isDeepStrictEqual } from 'node:util';
import { computeBackoffDelay } from '../../../lib/backoff.js';
import { MINUTE, parseTime, formatRfc3339, SECOND, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { listApprovedHosts } from '../../../model/access/unapproved-hosts.js';
import { listProxyNodeAddresses, listPublishedAddresses, computeAddressHealth } from '../../../model/dns/addresses.js';
import { getServedRoutes } from '../../../model/route/hosts.js';
import type { DnsZone, Node, Service } from '../../../proto/types.js';
import { KeyedLoop, CONCURRENT_KEYS, type LoopOptions } from '../../loops/keyed-loop.js';
import type { StoreEventHandlers } from '../../store/watches.js';
import { computeDesiredNameStates, type DesiredNameState } from './desired-states.js';
import { getNextPoolCheckTime, computeNextPool, withCacheTimes } from './pool.js';
import { DnsFailure, type DnsConnector, type DnsProvider } from './provider.js';
import { runDnsSyncRound, type DnsRoundResult } from './round.js';

interface Options extends LoopOptions {
  connect: DnsConnector;
  /** Rejects unless a majority still follows this manager. */
  confirmLead: () => Promise<unknown>;
}

/** What the loop remembers of a provider. A new leader, or a new credential, begins without it. */
interface ProviderState {
  access: DnsZone['spec']['access'];
  provider: DnsProvider;
  /** The inputs of the last round. The next round begins when they change, or at `dueAt`. */
  subject: unknown;
  dueAt: Millis;
  /** The provider wants no request before this time. */
  notBefore: Millis;
  failures: number;
}

/**
 * What a round needs of a node: its addresses, and the reason (`obstacle`) why they must stay out of DNS, if there is
 * one.
 */
const getNodeInputs = (node: Node) =>
  listProxyNodeAddresses([node]).map(({ addresses, reason }) => [addresses, reason]);
/** What a round needs of a service: the hosts of its routes, and those of them that an administrator has approved. */
const getServiceInputs = (service: Service) => [
  getServedRoutes(service).map(({ host }) => host),
  listApprovedHosts(service),
];

export class DnsRecordLoop extends KeyedLoop<Options> {
  readonly name = 'dns';
  protected override readonly concurrency = CONCURRENT_KEYS;
  /** So that changes to all services of a stack, or all nodes of a rack, cause one round. */
  protected override readonly debounce = 100;
  readonly #providerStates = new Map<string, ProviderState>();

  override async stop(): Promise<void> {
    await super.stop();
    this.#providerStates.clear();
  }

  protected enqueueAll(): void {
    for (const { id } of this.options.store.view.dnsZones.values()) this.enqueue(id);
  }

  protected readonly watches: StoreEventHandlers = {
    dns_zone: (event) => {
      if (event.action !== 'update') this.enqueueAll(); // a more specific zone takes names from another
      this.enqueue(event.object.id);
    },
    node: (event) => {
      if (this.options.store.view.dnsZones.size === 0) return;
      const hasSameSpec =
        event.action === 'update' && event.old.spec_version?.index === event.object.spec_version?.index;
      if (!hasSameSpec || !isDeepStrictEqual(getNodeInputs(event.old), getNodeInputs(event.object))) this.enqueueAll();
    },
    service: (event) => {
      if (this.options.store.view.dnsZones.size === 0) return;
      if (event.action !== 'update' || !isDeepStrictEqual(getServiceInputs(event.old), getServiceInputs(event.object)))
        this.enqueueAll();
    },
  };

  protected async reconcile(id: string): Promise<void> {
    const { store, clock } = this.options;
    const zone = store.view.dnsZones.get(id);
    if (!zone) return void this.#providerStates.delete(id);
    const desiredStates = computeDesiredNameStates(store.view, zone);
    const isUsed = zone.status.names.length > 0 || desiredStates.values().some((desired) => desired !== 'unmanaged');
    const addresses = isUsed
      ? computeNextPool(zone.status.addresses, computeAddressHealth(store.view.nodes.values()), clock.now())
      : [];
    // Stored first, so that a new leader knows of every address that may be published. The write enqueues the zone
    // again.
    if (!isDeepStrictEqual(addresses, zone.status.addresses))
      return this.#updateZone(id, (item) => ({ ...item, status: { ...item.status, addresses } }));
    const nextPoolCheck = getNextPoolCheckTime(addresses, clock.now()) - clock.now() + clock.monotonic();

    const state = await this.#ensureProviderState(zone);
    const roundInputs = [zone.spec, zone.takeovers, desiredStates, listPublishedAddresses(addresses)];
    const isDue = clock.monotonic() >= state.dueAt || !isDeepStrictEqual(roundInputs, state.subject);
    if (isDue && clock.monotonic() >= state.notBefore) {
      const delay = await this.#runRound(zone, desiredStates, state);
      Object.assign(state, { subject: roundInputs, dueAt: clock.monotonic() + delay });
    }
    this.enqueueAfter(
      id,
      Math.max(0, Math.min(nextPoolCheck, Math.max(state.dueAt, state.notBefore)) - clock.monotonic()),
    );
  }

  async #ensureProviderState({ id, spec }: DnsZone): Promise<ProviderState> {
    const existing = this.#providerStates.get(id);
    if (existing && isDeepStrictEqual(existing.access, spec.access)) return existing;
    const provider = await this.options.connect(spec);
    const state = { access: spec.access, provider, subject: undefined, dueAt: 0, notBefore: 0, failures: 0 };
    this.#providerStates.set(id, state);
    return state;
  }

  /**
   * Returns the delay until the next round. `round.remaining` says whether changes are left over: `untried` ones, or
   * ones that the provider has `refused`.
   */
  async #runRound(zone: DnsZone, desiredStates: Map<string, DesiredNameState>, state: ProviderState): Promise<Millis> {
    const { store, clock, log, confirmLead } = this.options;
    await confirmLead();
    try {
      const input = { zone, desiredStates, owner: store.view.cluster()?.id ?? '' };
      const round = await this.jobs.run((signal) => runDnsSyncRound(state.provider, input, { clock, signal }));
      await this.#updateZone(zone.id, (current) => withRoundResult(current, zone, round));
      state.failures = round.remaining === 'refused' ? state.failures + 1 : 0;
      if (round.remaining === 'untried') return 30 * SECOND;
      if (round.remaining === 'refused') return computeBackoffDelay(state.failures, 10 * SECOND, limits.dns_check_ms);
      const unusedSince = round.names
        .filter((item) => item.state === 'unused')
        .map((item) => parseTime(item.unused_since));
      return Math.min(limits.dns_check_ms, ...unusedSince.map((since) => since + limits.dns_unused_ms - clock.now()));
    } catch (error) {
      if (!(error instanceof DnsFailure)) throw error;
      state.notBefore = clock.monotonic() + error.retryAfter;
      if (error.message !== zone.status.failure)
        log.warn({ zone: zone.spec.name, reason: error.message }, 'cannot keep the records of a zone');
      await this.#updateZone(zone.id, (current) => withFailure(current, error, clock.now()));
      // The backoff is short, since a dead node's address may be waiting to be withdrawn.
      return computeBackoffDelay(++state.failures, SECOND, error.kind === 'denied' ? MINUTE : 15 * SECOND);
    }
  }

  #updateZone(id: string, change: (zone: DnsZone) => DnsZone): Promise<void> {
    return this.options.store.update((view) => {
      const zone = view.dnsZones.get(id);
      const object = zone && change(zone);
      return object && !isDeepStrictEqual(object, zone) ? [{ action: 'update', kind: 'dns_zone', object }] : [];
    });
  }
}

/**
 * Returns the zone with the result of a round. `before` is the zone at the start of the round. A permission to take
 * over a host name is kept if the takeover has not succeeded yet, or was requested after that start.
 */
function withRoundResult(zone: DnsZone, before: DnsZone, { names, listed, cachedUntil }: DnsRoundResult): DnsZone {
  const isPending = (name: string): boolean =>
    names.some((item) => item.name === name && (item.state === 'waiting' || item.state === 'failed'));
  const takeovers = zone.takeovers.filter(
    (item) => isPending(item.name) || !before.takeovers.some((tried) => isDeepStrictEqual(tried, item)),
  );
  const addresses = withCacheTimes(zone.status.addresses, listed, cachedUntil);
  return { ...zone, takeovers, status: { addresses, names, failure: '', failing_since: '', is_denied: false } };
}

function withFailure(zone: DnsZone, { message, kind }: DnsFailure, now: Millis): DnsZone {
  const failing_since = zone.status.failing_since || formatRfc3339(now);
  return { ...zone, status: { ...zone.status, failure: message, failing_since, is_denied: kind === 'denied' } };
}
