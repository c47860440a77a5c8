import type { Clock } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { compareNaturally } from '../../../lib/human.js';
import { generateId } from '../../../lib/id.js';
import { limits } from '../../../lib/limits.js';
import type { Random } from '../../../lib/random.js';
import type { MethodResponse, ClusterCall } from '../../../model/cluster-api.js';
import { listProxyNodeAddresses } from '../../../model/dns/addresses.js';
import { findDnsZone } from '../../../model/dns/names.js';
import { toDnsRecordKey } from '../../../model/dns/records.js';
import { getNodeName } from '../../../model/node/name.js';
import { normalizeHost } from '../../../model/route/syntax.js';
import { makeDnsZone } from '../../../proto/dns-objects.js';
import type { AddDnsZoneRequest } from '../../../proto/gen/swarm/v1/AddDnsZoneRequest.js';
import type { TakeDnsNameRequest } from '../../../proto/gen/swarm/v1/TakeDnsNameRequest.js';
import type { TakeDnsNameResponse } from '../../../proto/gen/swarm/v1/TakeDnsNameResponse.js';
import type { UpdateDnsZoneRequest } from '../../../proto/gen/swarm/v1/UpdateDnsZoneRequest.js';
import type { DnsZone, DnsZoneSpec } from '../../../proto/types.js';
import { redactDnsZone } from '../../rules/objects/redact.js';
import { resolveDnsZone } from '../../rules/objects/resolve.js';
import { assertVersion } from '../../rules/objects/versions.js';
import { checkCount, specError } from '../../rules/validate/errors.js';
import type { Store, StoreView } from '../../store/types.js';
import { computeShortDigest } from '../outbound/digest.js';
import { createDnsConnector } from './connect.js';
import { ZoneContents } from './contents.js';
import { computeDesiredNameStates } from './desired-states.js';
import { planName } from './plan.js';
import { DnsFailure, buildTxtRecord, type DnsConnector, type DnsRecord } from './provider.js';
import { normalizeZoneSpec } from './settings.js';

interface Options {
  store: Store;
  random: Random;
  clock: Clock;
}

/**
 * Handles the API requests for DNS zones, in which the cluster maintains the records for the host names of its HTTP
 * routes. A DNS provider's credential is stored only after a test has read and written the zone with it.
 */
export class DnsZoneApi {
  readonly #options: Options;
  readonly #connect: DnsConnector;

  constructor(options: Options, connect = createDnsConnector(options.clock)) {
    this.#options = options;
    this.#connect = connect;
  }

  /**
   * Returns the zones, and for each node with a reverse proxy the addresses for its DNS records, or what keeps it out
   * of them (`obstacle`).
   */
  list(): MethodResponse<'listDnsZones'> {
    const { dnsZones, nodes } = this.#options.store.view;
    const reports = listProxyNodeAddresses(nodes.values()).map(({ node, addresses, reason }) => {
      return { node_id: node.id, node_name: getNodeName(node), addresses, obstacle: reason };
    });
    return {
      zones: [...dnsZones.values()].map(redactDnsZone).sort((a, b) => compareNaturally(a.spec.name, b.spec.name)),
      nodes: reports.sort((a, b) => compareNaturally(a.node_name, b.node_name)),
    };
  }

  get(ref: string): DnsZone {
    return redactDnsZone(resolveDnsZone(this.#options.store.view, normalizeHost(ref)));
  }

  async add(request: AddDnsZoneRequest, { signal, author = '' }: ClusterCall): Promise<DnsZone> {
    const { store, random } = this.#options;
    const object = makeDnsZone({ id: generateId(random), spec: normalizeZoneSpec(makeDnsZone(request).spec) });
    const checkCanAdd = ({ dnsZones }: StoreView): void => {
      if (dnsZones.byName(object.spec.name)) throw swarmError('DNS_ZONE_EXISTS', { zone: object.spec.name });
      checkCount('DNS zones', [...dnsZones.values(), object], limits.dns_zones_max);
    };
    checkCanAdd(store.view);
    await this.#verifyAccess(object.spec, signal);
    await store.update(
      (view) => {
        checkCanAdd(view);
        return [{ action: 'create', kind: 'dns_zone', object }];
      },
      { author },
    );
    return this.get(object.id);
  }

  /** An empty `secret` keeps the stored credential, and an empty `server` the stored server. */
  async update(request: UpdateDnsZoneRequest, { signal, author = '' }: ClusterCall): Promise<DnsZone> {
    const { store } = this.#options;
    const requested = makeDnsZone({ spec: request.spec }).spec;
    const before = resolveDnsZone(store.view, request.ref);
    const { access: old } = before.spec;
    const { provider, server, secret, ca_certificate } = requested.access;
    // A change of the provider, server or CA needs the credential again. Otherwise, a user could have the stored
    // credential sent to any server, and read it there.
    if (secret === '' && (provider !== old.provider || server + ca_certificate !== ''))
      throw specError('another provider, server or authority needs the credential again: give --credential-file');
    const baseAccess = provider === old.provider && server === '' ? old : requested.access;
    const access = {
      ...baseAccess,
      secret: secret || old.secret,
      ca_certificate: ca_certificate || baseAccess.ca_certificate,
    };
    const spec = normalizeZoneSpec({ ...requested, name: before.spec.name, access });
    if (secret !== '') await this.#verifyAccess(spec, signal);
    await store.update(
      (view) => {
        const zone = resolveDnsZone(view, before.id);
        assertVersion(zone, request.version, 'dns_zone');
        const cleared = secret !== '' && { failure: '', failing_since: '', is_denied: false };
        const object = {
          ...zone,
          spec,
          spec_version: { index: zone.version.index + 1 },
          status: { ...zone.status, ...cleared },
        };
        return [{ action: 'update', kind: 'dns_zone', object }];
      },
      { author },
    );
    return this.get(before.id);
  }

  remove(ref: string, { author = '' }: ClusterCall): Promise<void> {
    return this.#options.store.update(
      (view) => [{ action: 'remove', kind: 'dns_zone', object: resolveDnsZone(view, normalizeHost(ref)) }],
      { author },
    );
  }

  /**
   * Takes over a DNS name whose records were not created by this cluster (`foreign`). This takes two calls. The first
   * returns the changes that the leader would make, and their digest (`plan`). The second passes that digest back, and
   * stores the user's approval (a "takeover"). The leader then makes the changes.
   *
   * `hidden` are the records of another owner's wildcard that would no longer answer for the DNS name. The outcome
   * `kept` means that the cluster can maintain the DNS name.
   */
  async take(request: TakeDnsNameRequest, { signal, author = '' }: ClusterCall): Promise<TakeDnsNameResponse> {
    const { store, clock } = this.#options;
    const name = normalizeHost(request.name.trim());
    const createTakeoverError = (why: string): Error => swarmError('DNS_NOT_TAKEN', { name, why });
    const zone = findDnsZone(name, store.view.dnsZones.values());
    if (!zone) throw createTakeoverError('it is in no zone of the swarm. Add one with "swarm dns add"');
    const desiredStates = computeDesiredNameStates(store.view, zone);
    if (!desiredStates.has(name)) throw createTakeoverError('no route has this host, and the zone has no such --name');
    if (desiredStates.get(name) === 'unmanaged')
      throw createTakeoverError(`the zone ${zone.spec.name} does not keep the hosts of routes`);
    const provider = await this.#connect(zone.spec);
    const owner = store.view.cluster()?.id ?? '';
    const contents = new ZoneContents(
      zone.spec.name,
      owner,
      await withProviderErrors('read', zone.spec, signal, provider.list(signal)),
    );
    const { foreign, hidden } = contents.getNameRecords(name);
    const takeover = { name, records: [...foreign, ...hidden] };
    const input = { zone: { ...zone, takeovers: [takeover] }, owner, desiredStates, contents, now: clock.now() };
    const { outcome, remove, add } = planName(input, name);
    if (outcome?.state !== 'kept') throw createTakeoverError(outcome?.detail ?? '');
    const plan = computeShortDigest([name, ...takeover.records.map(toDnsRecordKey).sort()]);
    if (request.plan !== '') {
      if (request.plan !== plan)
        throw createTakeoverError('its records have changed since the plan was made. Run the command again');
      await store.update(
        (view) => {
          const current = resolveDnsZone(view, zone.id);
          const takeovers = [...current.takeovers.filter((other) => other.name !== name), takeover];
          return [{ action: 'update', kind: 'dns_zone', object: { ...current, takeovers } }];
        },
        { author },
      );
    }
    return { zone: zone.spec.name, remove: [...remove], add: [...add], hidden, plan };
  }

  async #verifyAccess(spec: DnsZoneSpec, signal: AbortSignal): Promise<void> {
    const provider = await this.#connect(spec);
    await withProviderErrors('read', spec, signal, provider.list(signal));
    const testRecords: DnsRecord[] = [buildTxtRecord(`_swarm-ts-test.${spec.name}`, generateId(this.#options.random))];
    await withProviderErrors('write to', spec, signal, provider.change({ remove: [], add: testRecords }, signal));
    // Not cancellable: a caller who disconnects now must not leave the record behind.
    await withProviderErrors(
      'write to',
      spec,
      signal,
      provider.change({ remove: testRecords, add: [] }, new AbortController().signal),
    );
  }
}

/** Turns a provider's failure into an error for the caller. */
function withProviderErrors<Result>(
  work: string,
  spec: DnsZoneSpec,
  signal: AbortSignal,
  request: Promise<Result>,
): Promise<Result> {
  return request.catch((error: unknown) => {
    if (signal.aborted) throw swarmError('CANCELLED', { why: 'the caller has left' });
    if (!(error instanceof DnsFailure)) throw error;
    throw swarmError('DNS_PROVIDER_FAILED', { work, zone: spec.name, why: error.message });
  });
}
