/** Sends alerts as push notifications through an ntfy server. The channel's URL ends with the topic. */
import { truncateToBytes } from '../../../../lib/truncate.js';
import { DEPLOY_RULES } from '../deploy-results.js';
import { HTTP_PROTOCOLS, sendHttpRequest } from '../http.js';
import { toSingleLine } from '../messages.js';
import type { ChannelDriver, ChannelMessage } from '../types.js';

/** A server may have a path of its own before the topic. */
const TOPIC = /^(.*\/)([\w-]{1,64})\/?$/;

/** Sends JSON to the server's root, so that no text becomes a header. */
export const ntfy: ChannelDriver = {
  protocols: HTTP_PROTOCOLS,
  recognizes: ({ hostname }) => hostname.startsWith('ntfy.'),
  findUrlProblem: ({ pathname }) =>
    TOPIC.test(pathname) ? undefined : 'it must end with a topic of at most 64 letters, digits, "-" and "_"',
  minInterval: 5_000,
  send(attempt) {
    const { message } = attempt;
    const url = new URL(attempt.url);
    const [, root = '', topic] = TOPIC.exec(url.pathname) ?? [];
    url.pathname = root;
    const content = {
      title: truncateToBytes(toSingleLine(message.title), 250),
      message: truncateToBytes(message.text, 4_000),
    };
    return sendHttpRequest(attempt, {
      url,
      body: JSON.stringify({ topic, ...content, ...getPriorityAndTags(message) }),
    });
  },
};

/** Apps show these tags as emoji. Priority 3 is the default, and 5 the highest. */
function getPriorityAndTags({ kind, rule, severity }: ChannelMessage): { priority: number; tags: string[] } {
  if (kind === 'deploy' && rule !== DEPLOY_RULES.succeeded) return { priority: 3, tags: ['warning'] };
  if (kind !== 'firing') return { priority: 3, tags: ['white_check_mark'] };
  return severity === 'critical' ? { priority: 5, tags: ['rotating_light'] } : { priority: 4, tags: ['warning'] };
}
