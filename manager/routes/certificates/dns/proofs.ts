/**
 * The TXT records (`DnsProof`) that answer ACME's DNS-01 challenges: where they belong, and whether the zone's name
 * servers have them.
 */
import { createHash } from 'node:crypto';
import { mayUseZone, zoneOf } from '../../../../model/dns/names.js';
import { isWildcard } from '../../../../model/route/hosts.js';
import type { DnsProof } from '../../../../proto/gen/swarm/v1/DnsProof.js';
import type { SiteCertificate } from '../../../../proto/types.js';
import type { Store } from '../../../store/types.js';
import { DnsFailure, txt, type ConnectDns, type RecordChange } from '../../dns/provider.js';
import { digestOf } from '../../outbound/digest.js';
import type { NameServers } from './name-servers.js';

const ALIASES_MAX = 8;

/** The name for the TXT record, or why there is none. `digest` changes with the zone's credential. */
export type Place = { name: string; digest: string } | { obstacle: string };

export interface ProofOptions {
  store: Store;
  connectDns: ConnectDns;
  nameServers: () => Promise<NameServers>;
}

/** RFC 8555, section 8.4. */
export const proofValue = (token: string, thumbprint: string): string =>
  createHash('sha256').update(`${token}.${thumbprint}`).digest('base64url');

export class Proofs {
  readonly #options: ProofOptions;

  constructor(options: ProofOptions) {
    this.#options = options;
  }

  /**
   * Finds the name at which the swarm can answer a challenge for a host. If the swarm has no DNS zone, no query is
   * made.
   */
  async placeFor({ host, issued }: SiteCertificate, signal: AbortSignal): Promise<Place> {
    const { dnsZones, services } = this.#options.store.view;
    const base = isWildcard(host) ? host.slice(2) : host;
    const own = `_acme-challenge.${base}`;
    const last = dnsZones.size === 0 ? own : await this.#endOfAliases(own, signal);
    // A wildcard CNAME also answers for the challenge's name, but only until that name has a record.
    const name = zoneOf(last, dnsZones.values()) ? last : own;
    const zone = zoneOf(name, dnsZones.values());
    if (!zone && last !== own)
      return { obstacle: `${own} leads to ${last}, for which the swarm has no credential: see "swarm dns add -h"` };
    if (!zone)
      return {
        obstacle: `a wildcard needs a DNS credential for ${base}, or your own certificate: see "swarm dns add -h"`,
      };
    if (!issued?.by_dns && !mayUseZone(host, zone, services))
      return { obstacle: `the role deploy may not have this name: see --allow-deploy-add in "swarm dns update -h"` };
    const { provider, server, secret, ca_certificate } = zone.spec.access;
    return { name, digest: digestOf([name, provider, server, secret, ca_certificate]) };
  }

  /** Like `remove`, returns the provider's failure, or undefined on success. */
  add({ name, value }: DnsProof, signal: AbortSignal): Promise<DnsFailure | undefined> {
    return this.#change(name, { add: [txt(name, value)], remove: [] }, signal);
  }
  remove({ name, value }: DnsProof, signal: AbortSignal): Promise<DnsFailure | undefined> {
    return this.#change(name, { add: [], remove: [txt(name, value)] }, signal);
  }

  /** Returns the zone's name servers that lack the record. Undefined: none answers the leader. */
  async lacking({ name, value }: DnsProof, signal: AbortSignal): Promise<string[] | undefined> {
    const told = await (await this.#options.nameServers()).ask(name, signal);
    if (told.length === 0) return undefined;
    return told.flatMap(({ server, texts }) => (texts.includes(value) ? [] : server)).sort();
  }

  async #endOfAliases(first: string, signal: AbortSignal): Promise<string> {
    const servers = await this.#options.nameServers();
    let name = first;
    for (let count = 0; count < ALIASES_MAX; count++) {
      const told = await servers.ask(name, signal);
      const alias = told.length === 0 ? await servers.guessAlias(name) : told.find((one) => one.alias)?.alias;
      // The name ends up in requests to a provider, and in messages.
      if (alias === undefined || !/^[\w.-]+$/.test(alias)) return name;
      name = alias;
    }
    return first;
  }

  async #change(name: string, change: RecordChange, signal: AbortSignal): Promise<DnsFailure | undefined> {
    const { store, connectDns } = this.#options;
    const zone = zoneOf(name, store.view.dnsZones.values());
    if (!zone) return new DnsFailure('refused', 'its zone was removed from the swarm');
    try {
      await (await connectDns(zone.spec)).change(change, signal);
      return undefined;
    } catch (error) {
      if (error instanceof DnsFailure) return error;
      throw error;
    }
  }
}
