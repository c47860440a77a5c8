import { createHmac } from 'node:crypto';
import { rfc3339 } from '../../../../lib/clock.js';
import type { Random } from '../../../../lib/random.js';
import { HTTP, request } from '../http.js';
import type { ChannelKind } from '../types.js';

const PREFIX = 'whsec_';

export const newSigningSecret = (random: Random): string => PREFIX + Buffer.from(random.bytes(32)).toString('base64');
/** Standard Webhooks asks for 24 to 64 bytes. */
export const isSigningSecret = (text: string): boolean => /^whsec_[A-Za-z0-9+/]{32,86}={0,2}$/.test(text);

/** JSON, signed as Standard Webhooks specifies. It is the kind of every URL that no other kind recognizes. */
export const webhook: ChannelKind = {
  protocols: HTTP,
  recognizes: () => false,
  gap: 0,
  send(attempt) {
    const { message, channel, now } = attempt;
    const { id, kind, swarm, incident_id, rule, severity, labels, since, title, text } = message;
    const data = { swarm, incident_id, rule, severity, labels, since, title, text };
    const body = JSON.stringify({ type: `alert.${kind}`, timestamp: rfc3339(now), data });
    const seconds = String(Math.floor(now / 1000));
    const key = Buffer.from(channel.signing_secret.slice(PREFIX.length), 'base64');
    const signature = createHmac('sha256', key).update(`${id}.${seconds}.${body}`).digest('base64');
    const headers = { 'webhook-id': id, 'webhook-timestamp': seconds, 'webhook-signature': `v1,${signature}` };
    return request(attempt, { body, headers, gone: [410] });
  },
};
