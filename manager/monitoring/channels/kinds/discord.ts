/**
 * Sends alerts to a Discord webhook. `goneStatuses` are the HTTP statuses by which Discord says that the webhook will
 * never work again.
 */
import { truncateToBytes } from '../../../../lib/truncate.js';
import { HTTP_PROTOCOLS, sendHttpRequest } from '../http.js';
import type { ChannelDriver } from '../types.js';

/** Discord cannot be told to show plain text, but a backslash keeps each of these characters from being markup. */
const MARKUP = /[\\*_~`|<>[\]]|(?<=^ *)[#-]/gm;
const SUPPRESS_EMBEDS = 4;

export const discord: ChannelDriver = {
  protocols: HTTP_PROTOCOLS,
  recognizes: ({ hostname }) => /(^|\.)discord(app)?\.com$/.test(hostname),
  minInterval: 2_000,
  send(attempt) {
    const url = new URL(attempt.url);
    url.searchParams.set('wait', 'true'); // otherwise a message that was not saved gives no error
    const content = truncateToBytes(attempt.message.text.replace(MARKUP, '\\$&'), 2_000);
    const body = JSON.stringify({ content, allowed_mentions: { parse: [] }, flags: SUPPRESS_EMBEDS });
    return sendHttpRequest(attempt, { url, body, goneStatuses: [404] });
  },
};
