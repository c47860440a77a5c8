/** Stands in front of pebble. It counts the requests that pebble accepts, and can make one of them hang. */
import { once } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer, request, type Server } from 'node:https';
import { buffer } from 'node:stream/consumers';

/** The requests of an order, by the beginning of pebble's paths. */
const PATHS = {
  accounts: '/sign-me-up',
  orders: '/order-plz',
  reads: '/my-order/',
  validations: '/chalZ/',
  finalizations: '/finalize-order/',
  downloads: '/certZ/',
} as const;
export type AcmeRequest = keyof typeof PATHS;
export const ACME_REQUESTS = Object.keys(PATHS) as AcmeRequest[];

/** `request`: pebble never gets it. `answer`: pebble carries it out, and the client never learns that. */
export interface Loss {
  of: AcmeRequest;
  lose: 'request' | 'answer';
}

export class AcmeFront {
  readonly counts = Object.fromEntries(ACME_REQUESTS.map((name) => [name, 0])) as Record<AcmeRequest, number>;
  /** The payloads of the orders that pebble has accepted. */
  readonly orders: { identifiers: { value: string }[]; profile?: string; replaces?: string }[] = [];
  readonly #server: Server;
  readonly #pebble: { port: number; ca: string };
  #loss: (Loss & { happened: () => void }) | undefined;

  constructor(tls: { cert: string; key: string; ca: string }, pebblePort: number) {
    this.#pebble = { port: pebblePort, ca: tls.ca };
    this.#server = createServer(tls, (asked, answer) => {
      this.#pass(asked, answer).catch(() => answer.destroy());
    });
  }

  async listen(host: string, port: number): Promise<void> {
    await once(this.#server.listen(port, host), 'listening');
  }
  close(): void {
    this.#server.close().closeAllConnections();
  }

  /** Resolves when the next such request hangs. */
  lose(loss: Loss): Promise<void> {
    return new Promise((happened) => (this.#loss = { ...loss, happened }));
  }

  async #pass(asked: IncomingMessage, answer: ServerResponse): Promise<void> {
    const { method, url: path = '', headers } = asked;
    const kind = ACME_REQUESTS.find((name) => path.startsWith(PATHS[name]));
    const body = await buffer(asked);
    if (this.#loses(kind, 'request')) return;
    // Pebble makes its URLs from the header Host, so they lead here too.
    const call = request({ ...this.#pebble, host: '127.0.0.1', servername: 'localhost', method, path, headers });
    const [reply] = (await once(call.end(body), 'response')) as [IncomingMessage];
    const [content, status] = [await buffer(reply), reply.statusCode ?? 500];
    if (kind && status < 300) {
      this.counts[kind]++;
      if (kind === 'orders') this.orders.push(payloadOf(body) as AcmeFront['orders'][number]);
      if (this.#loses(kind, 'answer')) return;
    }
    answer.writeHead(status, reply.headers).end(content);
  }

  #loses(kind: AcmeRequest | undefined, part: Loss['lose']): boolean {
    const loss = this.#loss;
    if (!loss || loss.of !== kind || loss.lose !== part) return false;
    this.#loss = undefined;
    loss.happened();
    return true;
  }
}

function payloadOf(body: Buffer): unknown {
  const { payload } = JSON.parse(body.toString()) as { payload: string };
  return JSON.parse(Buffer.from(payload, 'base64url').toString());
}
