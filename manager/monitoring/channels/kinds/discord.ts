import { cut } from '../../../../lib/cut.js';
import { HTTP, request } from '../http.js';
import type { ChannelKind } from '../types.js';

/** Discord cannot be told to show plain text, but a backslash keeps each of these characters from being markup. */
const MARKUP = /[\\*_~`|<>[\]]|(?<=^ *)[#-]/gm;
const SUPPRESS_EMBEDS = 4;

export const discord: ChannelKind = {
  protocols: HTTP,
  recognizes: ({ hostname }) => /(^|\.)discord(app)?\.com$/.test(hostname),
  gap: 2_000,
  send(attempt) {
    const url = new URL(attempt.url);
    url.searchParams.set('wait', 'true'); // otherwise a message that was not saved gives no error
    const content = cut(attempt.message.text.replace(MARKUP, '\\$&'), 2_000);
    const body = JSON.stringify({ content, allowed_mentions: { parse: [] }, flags: SUPPRESS_EMBEDS });
    return request(attempt, { url, body, gone: [404] });
  },
};
