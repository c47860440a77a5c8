import type { Clock } from '../../../lib/clock.js';
import type { ConnectDns, DnsProvider, Zone } from './provider.js';

type Connect = (zone: Zone, clock: Clock) => DnsProvider;

/** Each provider's module is loaded when a zone needs it. */
const PROVIDERS: Record<Zone['access']['provider'], () => Promise<{ connect: Connect }>> = {
  cloudflare: () => import('./providers/cloudflare.js'),
  rfc2136: () => import('./providers/rfc2136.js'),
  webhook: () => import('./providers/webhook.js'),
};

export const connectDns =
  (clock: Clock): ConnectDns =>
  async (zone) =>
    (await PROVIDERS[zone.access.provider]()).connect(zone, clock);
