import type { Clock } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { naturalOrder } from '../../../lib/human.js';
import { newId } from '../../../lib/id.js';
import { limits } from '../../../lib/limits.js';
import type { Random } from '../../../lib/random.js';
import type { AnswerOf, Call } from '../../../model/cluster-api.js';
import { offersOf } from '../../../model/dns/addresses.js';
import { zoneOf } from '../../../model/dns/names.js';
import { recordKey } from '../../../model/dns/records.js';
import { knownFeatures } from '../../../model/features/features.js';
import { nodeName } from '../../../model/node/name.js';
import { normalHost } from '../../../model/route/syntax.js';
import { makeDnsZone } from '../../../proto/dns-objects.js';
import type { AddDnsZoneRequest } from '../../../proto/gen/swarm/v1/AddDnsZoneRequest.js';
import type { TakeDnsNameRequest } from '../../../proto/gen/swarm/v1/TakeDnsNameRequest.js';
import type { TakeDnsNameResponse } from '../../../proto/gen/swarm/v1/TakeDnsNameResponse.js';
import type { UpdateDnsZoneRequest } from '../../../proto/gen/swarm/v1/UpdateDnsZoneRequest.js';
import type { DnsZone, DnsZoneSpec } from '../../../proto/types.js';
import { checkAvailable } from '../../rules/objects/levels.js';
import { shownZone } from '../../rules/objects/redact.js';
import { resolveDnsZone } from '../../rules/objects/resolve.js';
import { assertVersion } from '../../rules/objects/versions.js';
import { checkCount, problem } from '../../rules/validate/problem.js';
import type { Store, StoreView } from '../../store/types.js';
import { digestOf } from '../outbound/digest.js';
import { connectDns } from './connect.js';
import { Contents } from './contents.js';
import { desiredStatesOf } from './desired-states.js';
import { planName } from './plan.js';
import { DnsFailure, txt, type ConnectDns, type DnsRecord } from './provider.js';
import { checkedSpec } from './settings.js';

interface Options {
  store: Store;
  random: Random;
  clock: Clock;
}

/** Handles the API requests for DNS zones. A credential is stored only after it has read and written its zone. */
export class DnsZoneApi {
  readonly #options: Options;
  readonly #connect: ConnectDns;

  constructor(options: Options, connect = connectDns(options.clock)) {
    this.#options = options;
    this.#connect = connect;
  }

  list(): AnswerOf<'listDnsZones'> {
    const { dnsZones, nodes } = this.#options.store.view;
    const reports = offersOf(nodes.values()).map(({ node, addresses, obstacle }) => {
      return { node_id: node.id, node_name: nodeName(node), addresses, obstacle };
    });
    return {
      zones: [...dnsZones.values()].map(shownZone).sort((a, b) => naturalOrder(a.spec.name, b.spec.name)),
      nodes: reports.sort((a, b) => naturalOrder(a.node_name, b.node_name)),
    };
  }

  get(ref: string): DnsZone {
    return shownZone(resolveDnsZone(this.#options.store.view, normalHost(ref)));
  }

  async add(request: AddDnsZoneRequest, { signal, author = '' }: Call): Promise<DnsZone> {
    const { store, random } = this.#options;
    const object = makeDnsZone({ id: newId(random), spec: checkedSpec(makeDnsZone(request).spec) });
    const checkRoom = ({ dnsZones }: StoreView): void => {
      if (dnsZones.byName(object.spec.name)) throw swarmError('DNS_ZONE_EXISTS', { zone: object.spec.name });
      checkCount('DNS zones', [...dnsZones.values(), object], limits.dns_zones_max);
    };
    checkAvailable(knownFeatures, store.view, 'Change', { dns_zone: object });
    checkRoom(store.view);
    await this.#try(object.spec, signal);
    await store.update(
      (view) => {
        checkRoom(view);
        return [{ action: 'create', kind: 'dns_zone', object }];
      },
      { author },
    );
    return this.get(object.id);
  }

  async update(request: UpdateDnsZoneRequest, { signal, author = '' }: Call): Promise<DnsZone> {
    const { store } = this.#options;
    const given = makeDnsZone({ spec: request.spec }).spec;
    const before = resolveDnsZone(store.view, request.ref);
    const { access: old } = before.spec;
    const { provider, server, secret, ca_certificate } = given.access;
    // Otherwise, the stored credential could be sent to any server, and read there.
    if (secret === '' && (provider !== old.provider || server + ca_certificate !== ''))
      throw problem('another provider, server or authority needs the credential again: give --credential-file');
    const kept = provider === old.provider && server === '' ? old : given.access;
    const access = { ...kept, secret: secret || old.secret, ca_certificate: ca_certificate || kept.ca_certificate };
    const spec = checkedSpec({ ...given, name: before.spec.name, access });
    if (secret !== '') await this.#try(spec, signal);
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

  remove(ref: string, { author = '' }: Call): Promise<void> {
    return this.#options.store.update(
      (view) => [{ action: 'remove', kind: 'dns_zone', object: resolveDnsZone(view, normalHost(ref)) }],
      { author },
    );
  }

  /**
   * Takes over a name that has records of others. Returns the plan that the leader would follow, with its digest. If
   * the request has that digest, stores the takeover, which lets the leader follow the plan.
   */
  async take(request: TakeDnsNameRequest, { signal, author = '' }: Call): Promise<TakeDnsNameResponse> {
    const { store, clock } = this.#options;
    const name = normalHost(request.name.trim());
    const refusal = (why: string): Error => swarmError('DNS_NOT_TAKEN', { name, why });
    const zone = zoneOf(name, store.view.dnsZones.values());
    if (!zone) throw refusal('it is in no zone of the swarm. Add one with "swarm dns add"');
    const desiredStates = desiredStatesOf(store.view, zone);
    if (!desiredStates.has(name)) throw refusal('no route has this host, and the zone has no such --name');
    if (desiredStates.get(name) === 'unmanaged')
      throw refusal(`the zone ${zone.spec.name} does not keep the hosts of routes`);
    const provider = await this.#connect(zone.spec);
    const owner = store.view.cluster()?.id ?? '';
    const contents = new Contents(zone.spec.name, owner, await told('read', zone.spec, signal, provider.list(signal)));
    const { foreign, hidden } = contents.of(name);
    const takeover = { name, records: [...foreign, ...hidden] };
    const situation = { zone: { ...zone, takeovers: [takeover] }, owner, desiredStates, contents, now: clock.now() };
    const { outcome, remove, add } = planName(situation, name);
    if (outcome?.state !== 'kept') throw refusal(outcome?.detail ?? '');
    const plan = digestOf([name, ...takeover.records.map(recordKey).sort()]);
    if (request.plan !== '') {
      if (request.plan !== plan)
        throw refusal('its records have changed since the plan was made. Run the command again');
      await store.update(
        (view) => {
          const present = resolveDnsZone(view, zone.id);
          const takeovers = [...present.takeovers.filter((one) => one.name !== name), takeover];
          return [{ action: 'update', kind: 'dns_zone', object: { ...present, takeovers } }];
        },
        { author },
      );
    }
    return { zone: zone.spec.name, remove: [...remove], add: [...add], hidden, plan };
  }

  async #try(spec: DnsZoneSpec, signal: AbortSignal): Promise<void> {
    const provider = await this.#connect(spec);
    await told('read', spec, signal, provider.list(signal));
    const trial: DnsRecord[] = [txt(`_swarm-ts-test.${spec.name}`, newId(this.#options.random))];
    await told('write to', spec, signal, provider.change({ remove: [], add: trial }, signal));
    // Not cancellable: a caller who disconnects now must not leave the record behind.
    await told('write to', spec, signal, provider.change({ remove: trial, add: [] }, new AbortController().signal));
  }
}

/** Turns a provider's failure into an error for the caller. */
function told<Result>(work: string, spec: DnsZoneSpec, signal: AbortSignal, done: Promise<Result>): Promise<Result> {
  return done.catch((error: unknown) => {
    if (signal.aborted) throw swarmError('CANCELLED', { why: 'the caller has left' });
    if (!(error instanceof DnsFailure)) throw error;
    throw swarmError('DNS_PROVIDER_FAILED', { work, zone: spec.name, why: error.message });
  });
}
