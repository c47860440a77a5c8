/**
 * The leader's loop that keeps the names of each DNS zone pointed at the nodes whose proxies work. Its keys are the ids
 * of zones. Each round reads the zone from its provider, and sends the changes.
 *
 * - Owns: the status of zones, and the records at their providers that have this cluster's mark (a TXT record that
 *   states ownership).
 * - Watches: zones, the routes of services, and nodes.
 * - Never: changes a record of others without a takeover (a user's consent); removes the last address of a desired
 *   name.
 */
import { isDeepStrictEqual } from 'node:util';
import { delayAfter } from '../../../lib/backoff.js';
import { MINUTE, parseTime, rfc3339, SECOND, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { approvedHosts } from '../../../model/access/unapproved-hosts.js';
import { offersOf, publishedIn, standingsOf } from '../../../model/dns/addresses.js';
import { servedRoutes } from '../../../model/route/hosts.js';
import type { DnsZone, Node, Service } from '../../../proto/types.js';
import { KeyedLoop, CONCURRENT_KEYS, type LoopOptions } from '../../loops/keyed-loop.js';
import type { Watches } from '../../store/watches.js';
import { desiredStatesOf, type DesiredState } from './desired-states.js';
import { nextLook, nextPool, withCacheTimes } from './pool.js';
import { DnsFailure, type ConnectDns, type DnsProvider } from './provider.js';
import { runRound, type Round } from './round.js';

interface Options extends LoopOptions {
  connect: ConnectDns;
  /** Rejects unless a majority still follows this manager. */
  confirmLead: () => Promise<unknown>;
}

/** What the loop remembers of a provider. A new leader, or a new credential, begins without it. */
interface Contact {
  access: DnsZone['spec']['access'];
  provider: DnsProvider;
  /** The inputs of the last round. The next round begins when they change, or at `dueAt`. */
  subject: unknown;
  dueAt: Millis;
  /** The provider wants no request before this time. */
  notBefore: Millis;
  failures: number;
}

const offerOf = (node: Node) => offersOf([node]).map(({ addresses, obstacle }) => [addresses, obstacle]);
const claimOf = (service: Service) => [servedRoutes(service).map(({ host }) => host), approvedHosts(service)];

export class RecordLoop extends KeyedLoop<Options> {
  readonly name = 'dns';
  protected override readonly concurrency = CONCURRENT_KEYS;
  /** So that changes to all services of a stack, or all nodes of a rack, cause one round. */
  protected override readonly debounce = 100;
  readonly #contacts = new Map<string, Contact>();

  override async stop(): Promise<void> {
    await super.stop();
    this.#contacts.clear();
  }

  protected enqueueAll(): void {
    for (const { id } of this.options.store.view.dnsZones.values()) this.enqueue(id);
  }

  protected readonly watches: Watches = {
    dns_zone: (event) => {
      if (event.action !== 'update') this.enqueueAll(); // a more specific zone takes names from another
      this.enqueue(event.object.id);
    },
    node: (event) => {
      if (this.options.store.view.dnsZones.size === 0) return;
      const isSame = event.action === 'update' && event.old.spec_version?.index === event.object.spec_version?.index;
      if (!isSame || !isDeepStrictEqual(offerOf(event.old), offerOf(event.object))) this.enqueueAll();
    },
    service: (event) => {
      if (this.options.store.view.dnsZones.size === 0) return;
      if (event.action !== 'update' || !isDeepStrictEqual(claimOf(event.old), claimOf(event.object))) this.enqueueAll();
    },
  };

  protected async reconcile(id: string): Promise<void> {
    const { store, clock } = this.options;
    const zone = store.view.dnsZones.get(id);
    if (!zone) return void this.#contacts.delete(id);
    const desiredStates = desiredStatesOf(store.view, zone);
    const isUsed =
      zone.status.names.length > 0 || [...desiredStates.values()].some((desired) => desired !== 'unmanaged');
    const addresses = isUsed
      ? nextPool(zone.status.addresses, standingsOf(store.view.nodes.values()), clock.now())
      : [];
    // Stored first, so that a new leader knows of every address that may be published. The write enqueues the zone
    // again.
    if (!isDeepStrictEqual(addresses, zone.status.addresses))
      return this.#write(id, (one) => ({ ...one, status: { ...one.status, addresses } }));
    const look = nextLook(addresses, clock.now()) - clock.now() + clock.monotonic();

    const contact = await this.#contactOf(zone);
    const subject = [zone.spec, zone.takeovers, desiredStates, publishedIn(addresses)];
    const isDue = clock.monotonic() >= contact.dueAt || !isDeepStrictEqual(subject, contact.subject);
    if (isDue && clock.monotonic() >= contact.notBefore) {
      const pause = await this.#round(zone, desiredStates, contact);
      Object.assign(contact, { subject, dueAt: clock.monotonic() + pause });
    }
    this.enqueueAfter(id, Math.max(0, Math.min(look, Math.max(contact.dueAt, contact.notBefore)) - clock.monotonic()));
  }

  async #contactOf({ id, spec }: DnsZone): Promise<Contact> {
    const known = this.#contacts.get(id);
    if (known && isDeepStrictEqual(known.access, spec.access)) return known;
    const provider = await this.options.connect(spec);
    const contact = { access: spec.access, provider, subject: undefined, dueAt: 0, notBefore: 0, failures: 0 };
    this.#contacts.set(id, contact);
    return contact;
  }

  /** Returns the delay until the next round. */
  async #round(zone: DnsZone, desiredStates: Map<string, DesiredState>, contact: Contact): Promise<Millis> {
    const { store, clock, log, confirmLead } = this.options;
    await confirmLead();
    try {
      const given = { zone, desiredStates, owner: store.view.cluster()?.id ?? '' };
      const round = await this.jobs.run((signal) => runRound(contact.provider, given, { clock, signal }));
      await this.#write(zone.id, (present) => afterRound(present, zone, round));
      contact.failures = round.rest === 'refused' ? contact.failures + 1 : 0;
      if (round.rest === 'untried') return 30 * SECOND;
      if (round.rest === 'refused') return delayAfter(contact.failures, 10 * SECOND, limits.dns_check_ms);
      const ends = round.names.filter((one) => one.state === 'unused').map((one) => parseTime(one.unused_since));
      return Math.min(limits.dns_check_ms, ...ends.map((since) => since + limits.dns_unused_ms - clock.now()));
    } catch (error) {
      if (!(error instanceof DnsFailure)) throw error;
      contact.notBefore = clock.monotonic() + error.pause;
      if (error.message !== zone.status.failure)
        log.warn({ zone: zone.spec.name, reason: error.message }, 'cannot keep the records of a zone');
      await this.#write(zone.id, (present) => afterFailure(present, error, clock.now()));
      // The backoff is short, since a dead node's address may be waiting to be withdrawn.
      return delayAfter(++contact.failures, SECOND, error.kind === 'denied' ? MINUTE : 15 * SECOND);
    }
  }

  #write(id: string, change: (zone: DnsZone) => DnsZone): Promise<void> {
    return this.options.store.update((view) => {
      const zone = view.dnsZones.get(id);
      const object = zone && change(zone);
      return object && !isDeepStrictEqual(object, zone) ? [{ action: 'update', kind: 'dns_zone', object }] : [];
    });
  }
}

/** `before`: the zone at the start of the round. Takeovers that came since have not been tried. */
function afterRound(zone: DnsZone, before: DnsZone, { names, listed, cachedUntil }: Round): DnsZone {
  const isOpen = (name: string): boolean =>
    names.some((one) => one.name === name && (one.state === 'waiting' || one.state === 'failed'));
  const takeovers = zone.takeovers.filter(
    (one) => isOpen(one.name) || !before.takeovers.some((tried) => isDeepStrictEqual(tried, one)),
  );
  const addresses = withCacheTimes(zone.status.addresses, listed, cachedUntil);
  return { ...zone, takeovers, status: { addresses, names, failure: '', failing_since: '', is_denied: false } };
}

function afterFailure(zone: DnsZone, { message, kind }: DnsFailure, now: Millis): DnsZone {
  const failing_since = zone.status.failing_since || rfc3339(now);
  return { ...zone, status: { ...zone.status, failure: message, failing_since, is_denied: kind === 'denied' } };
}
