import { createHmac } from 'node:crypto';
import { formatRfc3339 } from '../../../../lib/clock.js';
import type { Random } from '../../../../lib/random.js';
import { HTTP_PROTOCOLS, sendHttpRequest } from '../http.js';
import type { ChannelDriver } from '../types.js';

const SECRET_PREFIX = 'whsec_';

export const generateSigningSecret = (random: Random): string =>
  SECRET_PREFIX + Buffer.from(random.bytes(32)).toString('base64');
/**
 * Whether the text is a valid signing secret. The Standard Webhooks specification asks for 24 to 64 bytes, in base64.
 */
export const isSigningSecret = (text: string): boolean => /^whsec_[A-Za-z0-9+/]{32,86}={0,2}$/.test(text);

/**
 * The alert channel that sends alerts as JSON, signed as Standard Webhooks specifies. It is the fallback for every URL
 * that no other kind of channel recognizes, so it recognizes none itself. HTTP status 410 tells it that the receiver is
 * gone for good.
 */
export const webhook: ChannelDriver = {
  protocols: HTTP_PROTOCOLS,
  recognizes: () => false,
  minInterval: 0,
  send(attempt) {
    const { message, channel, now } = attempt;
    const { id, kind, swarm, incident_id, rule, severity, labels, since, title, text } = message;
    const data = { swarm, incident_id, rule, severity, labels, since, title, text };
    const body = JSON.stringify({ type: `alert.${kind}`, timestamp: formatRfc3339(now), data });
    const seconds = String(Math.floor(now / 1000));
    const key = Buffer.from(channel.signing_secret.slice(SECRET_PREFIX.length), 'base64');
    const signature = createHmac('sha256', key).update(`${id}.${seconds}.${body}`).digest('base64');
    const headers = { 'webhook-id': id, 'webhook-timestamp': seconds, 'webhook-signature': `v1,${signature}` };
    return sendHttpRequest(attempt, { body, headers, goneStatuses: [410] });
  },
};
