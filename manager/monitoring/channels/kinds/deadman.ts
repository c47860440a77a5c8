import { HTTP_PROTOCOLS, sendHttpRequest } from '../http.js';
import type { ChannelDriver } from '../types.js';

/**
 * A dead man's switch: a service that raises the alarm when the pings stop, such as Healthchecks or a push monitor of
 * Uptime Kuma.
 */
export const deadman: ChannelDriver = {
  protocols: HTTP_PROTOCOLS,
  recognizes: ({ hostname, pathname }) => hostname === 'hc-ping.com' || pathname.startsWith('/api/push/'),
  minInterval: 0,
  periodic: 'ping',
  send: (attempt) => sendHttpRequest(attempt, { unknownUrlText: 'OK (not found)' }),
};
