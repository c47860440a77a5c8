/** Creates the API client for the provider of a DNS zone, through which the leader maintains the zone's records. */
import type { Clock } from '../../../lib/clock.js';
import type { DnsConnector, DnsProvider, ProviderZone } from './provider.js';

type Connect = (zone: ProviderZone, clock: Clock) => DnsProvider;

/** Each provider's module is loaded when a zone needs it. */
const PROVIDERS: Record<ProviderZone['access']['provider'], () => Promise<{ connect: Connect }>> = {
  cloudflare: () => import('./providers/cloudflare.js'),
  rfc2136: () => import('./providers/rfc2136.js'),
  webhook: () => import('./providers/webhook.js'),
};

export const createDnsConnector =
  (clock: Clock): DnsConnector =>
  async (zone) =>
    (await PROVIDERS[zone.access.provider]()).connect(zone, clock);
