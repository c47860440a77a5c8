import { HTTP_PROTOCOLS, sendHttpRequest } from '../http.js';
import type { ChannelDriver } from '../types.js';

/**
 * The alert channel for a dead man's switch: an outside service that the cluster pings periodically, and that raises
 * the alarm when the pings stop. Examples are Healthchecks (hc-ping.com) and a push monitor of Uptime Kuma
 * (/api/push/), which `recognizes` detects by their URLs.
 *
 * A response with the body `unknownUrlText` has a successful status, but means that the service does not know the ping
 * URL. `minInterval` is the minimum time between two messages.
 */
export const deadman: ChannelDriver = {
  protocols: HTTP_PROTOCOLS,
  recognizes: ({ hostname, pathname }) => hostname === 'hc-ping.com' || pathname.startsWith('/api/push/'),
  minInterval: 0,
  periodic: 'ping',
  send: (attempt) => sendHttpRequest(attempt, { unknownUrlText: 'OK (not found)' }),
};
