/** Servers on loopback that stand in for the receivers, and refuse what those document that they refuse. */
import { once } from 'node:events';
import { createServer, type IncomingHttpHeaders, type RequestListener, type ServerResponse } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import { createServer as createTcpServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import { createServer as createTlsServer } from 'node:tls';
import type { Clock, Millis } from '../../../../lib/clock.js';
import type { AlertChannelSpec } from '../types.js';

type HttpKind = Exclude<AlertChannelSpec['kind'], 'email'>;
type Tls = { cert: string; key: string };

export interface Taken {
  at: Millis;
  url: string;
  headers: IncomingHttpHeaders;
  body: string;
  json: Record<string, unknown>;
}

interface Rules {
  /** The end of the URL that a user gives. */
  given: string;
  accepts(request: Taken): boolean;
  /** At most so many requests in so much time. */
  rates: readonly (readonly [count: number, span: Millis])[];
}

const fits = (value: unknown, most: number): boolean =>
  typeof value === 'string' && value !== '' && value.length <= most;

const RULES: Record<HttpKind, Rules> = {
  ntfy: {
    given: '/s3cret',
    accepts: ({ url, json }) =>
      url === '/' && json['topic'] === 's3cret' && Buffer.byteLength(String(json['message'])) <= 4_096,
    rates: [[1, 5_000]], // once its allowance of 60 is used up
  },
  webhook: { given: '/s3cret', accepts: ({ body }) => Buffer.byteLength(body) < 20_000, rates: [] },
  slack: { given: '/services/s3cret', accepts: ({ json }) => fits(json['text'], 40_000), rates: [[1, 1_000]] },
  discord: {
    given: '/api/webhooks/1/s3cret',
    accepts: ({ url, json }) => url.endsWith('?wait=true') && fits(json['content'], 2_000),
    rates: [[30, 60_000]],
  },
  telegram: {
    given: '/bot1:s3cret?chat_id=-7',
    accepts: ({ url, json }) =>
      url === '/bot1:s3cret/sendMessage' && json['chat_id'] === '-7' && fits(json['text'], 4_096),
    rates: [
      [1, 1_000],
      [20, 60_000],
    ],
  },
  alertmanager: {
    given: '/s3cret',
    accepts: ({ url, body }) =>
      url === '/s3cret/api/v2/alerts' &&
      (JSON.parse(body) as { startsAt: string; endsAt: string }[]).every(({ startsAt, endsAt }) => startsAt <= endsAt),
    rates: [],
  },
  deadman: { given: '/s3cret', accepts: ({ url }) => url === '/s3cret', rates: [[5, 60_000]] },
};

export const HTTP_KINDS = Object.keys(RULES) as HttpKind[];

export interface StandIn {
  /** It contains "s3cret". */
  url: string;
  taken: Taken[];
  /** The statuses with which it has refused requests that broke its rules. */
  refused: number[];
  /** If set, it answers in place of the rules. */
  answer?: ((response: ServerResponse) => void) | undefined;
}

/** With `tls`, its name is localhost. */
export async function standIn(t: TestContext, kind: HttpKind, clock: Clock, tls?: Tls): Promise<StandIn> {
  const rules = RULES[kind];
  const self: StandIn = { url: '', taken: [], refused: [] };
  const statusFor = (request: Taken): number => {
    if (!rules.accepts(request)) return 400;
    const within = (span: Millis): number => self.taken.filter(({ at }) => at > request.at - span).length;
    return rules.rates.some(([count, span]) => within(span) >= count) ? 429 : 200;
  };
  const serve: RequestListener = (incoming, response) => {
    void text(incoming).then((body) => {
      if (self.answer) return self.answer(response);
      const { url = '', headers } = incoming;
      const request = { at: clock.now(), url, headers, body, json: JSON.parse(body || '{}') as Taken['json'] };
      const status = statusFor(request);
      if (status === 200) self.taken.push(request);
      else self.refused.push(status);
      response.writeHead(status).end();
    });
  };
  const port = await listen(t, tls ? createHttpsServer(tls, serve) : createServer(serve));
  self.url = `${tls ? 'https://localhost' : 'http://127.0.0.1'}:${port}${rules.given}`;
  return self;
}

/** A mail server without STARTTLS. `lines` has everything that clients have sent. */
export async function mailStandIn(t: TestContext, tls?: Tls) {
  const lines: string[] = [];
  const replies: Record<string, string> = {
    EHLO: '250-stand-in\r\n250 AUTH PLAIN',
    STARTTLS: '502 no',
    AUTH: '235 ok',
    DATA: '354 go on',
  };
  const serve = (socket: Socket): void => {
    let isInData = false;
    socket.write('220 stand-in\r\n');
    const reader = createInterface(socket).on('error', () => undefined); // clients hang up without QUIT
    reader.on('line', (line) => {
      lines.push(line);
      if (isInData && line !== '.') return;
      const reply = replies[line.split(' ')[0] ?? ''] ?? '250 ok';
      isInData = reply.startsWith('354');
      socket.write(`${reply}\r\n`);
    });
  };
  return { lines, replies, port: await listen(t, tls ? createTlsServer(tls, serve) : createTcpServer(serve)) };
}

async function listen(t: TestContext, server: Server): Promise<number> {
  server.on('connection', (socket) => t.after(() => socket.destroy()));
  t.after(() => server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}
