import { HTTP, request } from '../http.js';
import type { ChannelKind } from '../types.js';

/** Slack's incoming webhooks. */
export const slack: ChannelKind = {
  protocols: HTTP,
  recognizes: ({ hostname }) => hostname === 'hooks.slack.com',
  gap: 1_000,
  send(attempt) {
    // Even without markup, "<!channel>" would notify everybody.
    const text = attempt.message.text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
    const body = JSON.stringify({ text, mrkdwn: false, unfurl_links: false, unfurl_media: false });
    return request(attempt, { body, gone: [404, 410] });
  },
};
