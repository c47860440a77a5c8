import { HTTP_PROTOCOLS, sendHttpRequest } from '../http.js';
import type { ChannelDriver } from '../types.js';

/** Sends alerts to an incoming webhook of Slack. */
export const slack: ChannelDriver = {
  protocols: HTTP_PROTOCOLS,
  recognizes: ({ hostname }) => hostname === 'hooks.slack.com',
  minInterval: 1_000,
  send(attempt) {
    // Escape Slack's control characters. Even with markup turned off, "<!channel>" would notify everybody.
    const text = attempt.message.text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
    const body = JSON.stringify({ text, mrkdwn: false, unfurl_links: false, unfurl_media: false });
    return sendHttpRequest(attempt, { body, goneStatuses: [404, 410] });
  },
};
