/**
 * The TXT records (`DnsProof`) that answer ACME's DNS-01 challenges: where they belong, and whether the zone's name
 * servers have them.
 */
import { createHash } from 'node:crypto';
import { mayUseDnsZone, findDnsZone } from '../../../../model/dns/names.js';
import { isWildcard } from '../../../../model/route/hosts.js';
import type { DnsProof } from '../../../../proto/gen/swarm/v1/DnsProof.js';
import type { SiteCertificate } from '../../../../proto/types.js';
import type { Store } from '../../../store/types.js';
import { DnsFailure, buildTxtRecord, type DnsConnector, type RecordChange } from '../../dns/provider.js';
import { computeShortDigest } from '../../outbound/digest.js';
import type { AuthoritativeResolver } from './name-servers.js';

const CNAME_HOPS_MAX = 8;

/**
 * The DNS name for the TXT record, or why there is none (`obstacle`). `digest` changes whenever that name or the
 * credential for the DNS provider changes.
 */
export type ChallengeLocation = { name: string; digest: string } | { obstacle: string };

export interface DnsChallengeOptions {
  store: Store;
  connectDns: DnsConnector;
  nameServers: () => Promise<AuthoritativeResolver>;
}

/** RFC 8555, section 8.4. */
export const computeChallengeValue = (token: string, thumbprint: string): string =>
  createHash('sha256').update(`${token}.${thumbprint}`).digest('base64url');

export class DnsChallengeSolver {
  readonly #options: DnsChallengeOptions;

  constructor(options: DnsChallengeOptions) {
    this.#options = options;
  }

  /**
   * Finds the DNS name at which the swarm can answer a challenge for a host, following CNAMEs. The name must be in a
   * DNS zone for which the swarm has a provider's credential. If the swarm has no DNS zone, no query is made.
   *
   * Users with the restricted role `deploy` may only use the hosts that the zone's settings allow them
   * (`mayUseDnsZone`). That is not checked for a host whose current certificate was already obtained by a DNS
   * challenge.
   */
  async findLocation({ host, issued }: SiteCertificate, signal: AbortSignal): Promise<ChallengeLocation> {
    const { dnsZones, services } = this.#options.store.view;
    const base = isWildcard(host) ? host.slice(2) : host;
    const challengeName = `_acme-challenge.${base}`;
    const aliasTarget = dnsZones.size === 0 ? challengeName : await this.#followCnames(challengeName, signal);
    // If the CNAME leads out of the swarm's zones, use the challenge's own name. The CNAME may be a wildcard, which
    // stops applying as soon as that name has a record of its own.
    const name = findDnsZone(aliasTarget, dnsZones.values()) ? aliasTarget : challengeName;
    const zone = findDnsZone(name, dnsZones.values());
    if (!zone && aliasTarget !== challengeName)
      return {
        obstacle: `${challengeName} leads to ${aliasTarget}, for which the swarm has no credential: see "swarm dns add -h"`,
      };
    if (!zone)
      return {
        obstacle: `a wildcard needs a DNS credential for ${base}, or your own certificate: see "swarm dns add -h"`,
      };
    if (!issued?.by_dns && !mayUseDnsZone(host, zone, services))
      return { obstacle: `the role deploy may not have this name: see --allow-deploy-add in "swarm dns update -h"` };
    const { provider, server, secret, ca_certificate } = zone.spec.access;
    return { name, digest: computeShortDigest([name, provider, server, secret, ca_certificate]) };
  }

  /** Creates the TXT record. Like `remove`, returns the provider's failure, or undefined on success. */
  add({ name, value }: DnsProof, signal: AbortSignal): Promise<DnsFailure | undefined> {
    return this.#change(name, { add: [buildTxtRecord(name, value)], remove: [] }, signal);
  }
  remove({ name, value }: DnsProof, signal: AbortSignal): Promise<DnsFailure | undefined> {
    return this.#change(name, { add: [], remove: [buildTxtRecord(name, value)] }, signal);
  }

  /**
   * Returns the zone's name servers that lack the record. Returns undefined if this manager gets no response from any
   * of them.
   */
  async listLaggingServers({ name, value }: DnsProof, signal: AbortSignal): Promise<string[] | undefined> {
    const answers = await (await this.#options.nameServers()).queryAll(name, signal);
    if (answers.length === 0) return undefined;
    return answers.flatMap(({ server, texts }) => (texts.includes(value) ? [] : server)).sort();
  }

  async #followCnames(first: string, signal: AbortSignal): Promise<string> {
    const servers = await this.#options.nameServers();
    let name = first;
    for (let count = 0; count < CNAME_HOPS_MAX; count++) {
      const answers = await servers.queryAll(name, signal);
      const alias =
        answers.length === 0 ? await servers.guessAlias(name) : answers.find((answer) => answer.alias)?.alias;
      // Ignore an alias with unusual characters, since the name ends up in requests to a provider, and in messages.
      if (alias === undefined || !/^[\w.-]+$/.test(alias)) return name;
      name = alias;
    }
    return first;
  }

  async #change(name: string, change: RecordChange, signal: AbortSignal): Promise<DnsFailure | undefined> {
    const { store, connectDns } = this.#options;
    const zone = findDnsZone(name, store.view.dnsZones.values());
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
