import { cut } from '../../../../lib/cut.js';
import { HTTP, request } from '../http.js';
import { oneLine } from '../messages.js';
import type { ChannelKind, Message } from '../types.js';

/** A server may have a path of its own before the topic. */
const TOPIC = /^(.*\/)([\w-]{1,64})\/?$/;

/** Sends JSON to the server's root, so that no text becomes a header. */
export const ntfy: ChannelKind = {
  protocols: HTTP,
  recognizes: ({ hostname }) => hostname.startsWith('ntfy.'),
  problem: ({ pathname }) =>
    TOPIC.test(pathname) ? undefined : 'it must end with a topic of at most 64 letters, digits, "-" and "_"',
  gap: 5_000,
  send(attempt) {
    const { message } = attempt;
    const url = new URL(attempt.url);
    const [, root = '', topic] = TOPIC.exec(url.pathname) ?? [];
    url.pathname = root;
    const words = { title: cut(oneLine(message.title), 250), message: cut(message.text, 4_000) };
    return request(attempt, { url, body: JSON.stringify({ topic, ...words, ...looks(message) }) });
  },
};

/** Apps show these tags as emoji. Priority 3 is the default, and 5 the highest. */
function looks({ kind, severity }: Message): { priority: number; tags: string[] } {
  if (kind !== 'firing') return { priority: 3, tags: ['white_check_mark'] };
  return severity === 'critical' ? { priority: 5, tags: ['rotating_light'] } : { priority: 4, tags: ['warning'] };
}
