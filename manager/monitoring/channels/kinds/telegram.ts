/** Sends alerts through a Telegram bot. */
import { truncateToBytes } from '../../../../lib/truncate.js';
import { HTTP_PROTOCOLS, sendHttpRequest } from '../http.js';
import type { ChannelDriver } from '../types.js';

const BOT_PATH = /^(.*\/bot[^/]+)(?:\/sendMessage)?\/?$/i;
/** Telegram treats "@name" as a mention in plain text too. An invisible word joiner prevents that. */
const MENTION = /(?<![\p{L}\p{N}_])@/gu;

export const telegram: ChannelDriver = {
  protocols: HTTP_PROTOCOLS,
  recognizes: ({ hostname }) => hostname === 'api.telegram.org',
  findUrlProblem: ({ pathname, searchParams }) =>
    BOT_PATH.test(pathname) && searchParams.get('chat_id')
      ? undefined
      : 'it must end with /botTOKEN/sendMessage?chat_id=ID',
  minInterval: 3_000, // Telegram allows 20 a minute in a group
  send(attempt) {
    const { searchParams: query, pathname } = attempt.url;
    const url = new URL(attempt.url);
    url.pathname = pathname.replace(BOT_PATH, '$1/sendMessage');
    url.search = '';
    const thread = query.get('message_thread_id');
    const body = JSON.stringify({
      chat_id: query.get('chat_id'),
      ...(thread && { message_thread_id: Number(thread) }),
      text: truncateToBytes(attempt.message.text.replace(MENTION, '@\u2060'), 4_096),
      link_preview_options: { is_disabled: true },
    });
    return sendHttpRequest(attempt, { url, body });
  },
};
