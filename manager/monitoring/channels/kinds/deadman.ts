import { HTTP_PROTOCOLS, sendHttpRequest } from '../http.js';
import type { ChannelDriver } from '../types.js';

/**
 * The alert channel for a dead man's switch: an outside service that the cluster pings periodically, and that raises
 * the alarm when the pings stop. Examples are Healthchecks and a push monitor of Uptime Kuma. `unknownUrlText` is the
 * body of a successful response that really means that the ping URL is unknown.
 */
export const deadman: ChannelDriver = {
  protocols: HTTP_PROTOCOLS,
  recognizes: ({ hostname, pathname }) => hostname === 'hc-ping.com' || pathname.startsWith('/api/push/'),
  minInterval: 0,
  periodic: 'ping',
  send: (attempt) => sendHttpRequest(attempt, { unknownUrlText: 'OK (not found)' }),
};
