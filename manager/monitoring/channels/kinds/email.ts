/** Sends alerts by e-mail. The channel's URL names the SMTP server, and its query the sender and the recipients. */
import { once } from 'node:events';
import { connect } from 'node:net';
import os from 'node:os';
import { domainToASCII } from 'node:url';
import { getUrlHost } from '../addresses.js';
import { toSingleLine } from '../messages.js';
import type { DeliveryAttempt, ChannelDriver, DeliveryFailure, DeliveryResult } from '../types.js';

const ADDRESS = /^[^\s\p{Cc}@<>(),;:"\\]+@[\p{L}\p{N}.-]+$/u;
const QUERY_KEYS = ['from', 'to', 'tls'];

/** smtps:// begins with TLS. smtp:// requires STARTTLS, unless it has tls=off. */
export const email: ChannelDriver = {
  protocols: ['smtp:', 'smtps:'],
  recognizes: ({ protocol }) => protocol.startsWith('smtp'),
  findUrlProblem(url) {
    const { from, to, tls } = parseSettings(url);
    if (url.searchParams.keys().some((key) => !QUERY_KEYS.includes(key)))
      return `after "?", use only ${QUERY_KEYS.join(', ')}`;
    if (to.length === 0 || ![from, ...to].every((address) => ADDRESS.test(address)))
      return 'it must end with ?from=ADDRESS&to=ADDRESS,ADDRESS. Put it in quotes, because of the "&"';
    if (tls === undefined) return undefined;
    if (tls !== 'off' || url.protocol === 'smtps:') return 'tls can only be "off", and only with smtp://';
    return url.username === '' ? undefined : 'with tls=off, the password would be sent in plain text';
  },
  minInterval: 1_000,
  send,
};

function parseSettings(url: URL): { from: string; to: string[]; tls: string | undefined } {
  const query = new URLSearchParams(url.search.replaceAll('+', '%2B')); // "+" is a part of an address, not a space
  const to = query.getAll('to').flatMap((list) => list.split(','));
  return { from: query.get('from') ?? '', to, tls: query.get('tls')?.toLowerCase() };
}

async function send({
  url,
  message,
  now,
  connection: { ca, ...connection },
}: DeliveryAttempt): Promise<DeliveryResult> {
  const { createTransport } = await import('nodemailer');
  const { from, to, tls } = parseSettings(url);
  const secure = url.protocol === 'smtps:';
  const server = { host: getUrlHost(url), port: Number(url.port) || (secure ? 465 : 587) };
  const socket = connect({ ...server, ...connection }).on('error', () => undefined); // aborted after each attempt
  await once(socket, 'connect');
  const transport = createTransport({
    ...server,
    name: getHeloName(from),
    connection: socket,
    secure,
    requireTLS: tls !== 'off',
    ignoreTLS: tls === 'off',
    tls: { ca },
    ...(url.username && { auth: { user: decodeURIComponent(url.username), pass: decodeURIComponent(url.password) } }),
  });
  const toMessageId = (id: string): string => `<${id}@${message.swarm}.swarm.invalid>`;
  try {
    await transport.sendMail({
      from,
      to,
      subject: toSingleLine(message.title),
      text: message.text,
      date: new Date(now),
      messageId: toMessageId(message.id),
      references: toMessageId(`incident-${message.incident_id}`), // keeps an incident in one thread
      headers: { 'Auto-Submitted': 'auto-generated' },
    });
    return { result: 'sent' };
  } catch (error) {
    return toFailure(error as SmtpError);
  }
}

/** Some relays, such as Google's, refuse a client that has no fully qualified name. */
function getHeloName(from: string): string {
  const hostname = os.hostname();
  return hostname.includes('.') && !hostname.startsWith('localhost.')
    ? hostname
    : domainToASCII(from.replace(/.*@/, ''));
}

interface SmtpError {
  code?: string;
  responseCode?: number;
}

const NO_TLS = 'the connection with TLS has failed. Check the port, and name a private authority with --ca-file';
const CAUSES: Readonly<Record<string, string>> = {
  EAUTH: 'the mail server does not accept the user and password',
  EENVELOPE: 'the mail server does not accept the sender or the recipients',
  ETLS: `${NO_TLS}. For a relay without TLS, add &tls=off`,
  ESOCKET: NO_TLS,
};

/** A 5xx status of SMTP is permanent (`refused`). Any other failure may be temporary (`failed`). */
function toFailure({ code = '', responseCode: status }: SmtpError): DeliveryFailure {
  const cause = CAUSES[code] ?? 'the mail server has not taken the message';
  return { result: (status ?? 0) >= 500 ? 'refused' : 'failed', why: `${cause} (${status ?? code})` };
}
