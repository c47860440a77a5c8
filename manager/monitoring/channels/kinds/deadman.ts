import { HTTP, request } from '../http.js';
import type { ChannelKind } from '../types.js';

/**
 * A dead man's switch: a service that raises the alarm when the pings stop, such as Healthchecks or a push monitor of
 * Uptime Kuma.
 */
export const deadman: ChannelKind = {
  protocols: HTTP,
  recognizes: ({ hostname, pathname }) => hostname === 'hc-ping.com' || pathname.startsWith('/api/push/'),
  gap: 0,
  regularly: 'ping',
  send: (attempt) => request(attempt, { unknown: 'OK (not found)' }),
};
