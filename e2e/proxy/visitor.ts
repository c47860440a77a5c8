/** A client of one proxy, through the sockets of relay.ts. */
import { once } from 'node:events';
import { request, type Agent, type IncomingMessage } from 'node:http';
import { connect as connectHttp2, type OutgoingHttpHeaders } from 'node:http2';
import { connect, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { connect as connectTls, type TLSSocket } from 'node:tls';
import { HEADER_ROOM } from './headers.js';
import type { Seen } from './site.js';

export interface Visit {
  method?: string;
  headers?: Record<string, string | string[]>;
  body?: Buffer;
  /** Keeps the connections, for plain HTTP. Default: one for each request. */
  agent?: Agent;
}

export class Visitor {
  readonly #sockets: string;

  constructor(folder: string, address: string) {
    this.#sockets = `${folder}/${address}`;
  }

  plain(): Socket {
    return connect(`${this.#sockets}.80`);
  }
  secure(servername: string, protocol = 'http/1.1'): TLSSocket {
    return connectTls({
      path: `${this.#sockets}.443`,
      servername,
      rejectUnauthorized: false,
      ALPNProtocols: [protocol],
    });
  }

  /** Sends the host and the path as they are written. */
  async open(url: string, { method = 'GET', headers, body, agent }: Visit = {}): Promise<IncomingMessage> {
    const [, scheme, host = '', path] = /^(\w+):\/\/([^/]*)(.*)$/.exec(url) ?? [];
    const way =
      scheme === 'https'
        ? { createConnection: () => this.secure(host) }
        : { socketPath: `${this.#sockets}.80`, agent: agent ?? false };
    const call = request({ ...way, method, path, headers: { host, ...headers }, maxHeaderSize: HEADER_ROOM }).end(body);
    return ((await once(call, 'response')) as [IncomingMessage])[0];
  }

  async get(url: string, visit?: Visit): Promise<{ status: number; location: string; body: string }> {
    const response = await this.open(url, visit);
    return { status: response.statusCode ?? 0, location: response.headers.location ?? '', body: await text(response) };
  }
  async status(url: string, visit?: Visit): Promise<number> {
    return (await this.get(url, visit)).status;
  }
  /** A client with HTTP/2. Its requests resolve to their status, or to the error of their stream. */
  http2(host: string): {
    send: (headers: OutgoingHttpHeaders, signal?: AbortSignal) => Promise<number | string>;
    close: () => void;
  } {
    const open = () =>
      connectHttp2(`https://${host}`, { createConnection: () => this.secure(host, 'h2') }).on('error', () => undefined);
    let session = open();
    const send = (headers: OutgoingHttpHeaders, signal?: AbortSignal): Promise<number | string> =>
      new Promise((resolve) => {
        // An old worker asks its clients to leave.
        if (session.closed || session.destroyed) session = open();
        const stream = session.request(headers, signal && { signal });
        stream.on('response', (answer) => resolve(answer[':status'] ?? 0));
        stream
          .on('error', (error: Error) => resolve(error.message))
          .resume()
          .end();
      });
    return { send, close: () => session.destroy() };
  }

  /** Throws unless a task answers with success. */
  async seen(url: string, visit?: Visit): Promise<Seen> {
    const { status, body } = await this.get(url, visit);
    if (status !== 200) throw new Error(`${url}: ${status} ${body}`);
    return JSON.parse(body) as Seen;
  }
  /** Returns how many of the requests each task has answered. */
  async spread(url: string, requests: number, visit?: Visit): Promise<Record<string, number>> {
    const counts: Record<string, number> = {};
    for (let i = 0; i < requests; i++) {
      const { task } = await this.seen(url, visit);
      counts[task] = (counts[task] ?? 0) + 1;
    }
    return counts;
  }

  /** Returns the common name of the certificate that a client of this host gets. */
  async certificate(host: string): Promise<string> {
    const socket = this.secure(host);
    await once(socket, 'secureConnect');
    const name = String(socket.getPeerCertificate().subject.CN);
    socket.destroy();
    return name;
  }

  /**
   * Opens a connection that leaves HTTP as a WebSocket does. Returns a function that has a word sent back.
   * `closed` resolves to the code of the close frame, which is 1006 if there was none, as in browsers.
   */
  async webSocket(
    host: string,
    more: Visit['headers'] = {},
  ): Promise<{ echo: (word: string) => Promise<string>; close: () => void; closed: Promise<number> }> {
    const headers = {
      ...more,
      host,
      connection: 'Upgrade',
      upgrade: 'websocket',
      'sec-websocket-key': 'dGhlIHNhbXBsZSBub25jZQ==',
    };
    const call = request({ socketPath: `${this.#sockets}.80`, agent: false, headers }).end();
    call.on('response', ({ statusCode }) => call.emit('error', new Error(`no upgrade, but ${String(statusCode)}`)));
    const [, socket] = (await once(call, 'upgrade')) as [unknown, Socket];
    const echo = (word: string): Promise<string> =>
      new Promise((resolve) => {
        socket.once('data', (data: Buffer) => resolve(data.toString())).write(word, (error) => error && resolve(''));
        socket.once('close', () => resolve(''));
      });
    let code = 1006;
    socket.on('data', (data: Buffer) => void (data[0] === 0x88 && (code = data.readUInt16BE(2))));
    const closed = new Promise<number>((resolve) => socket.on('close', () => resolve(code)));
    return { echo, close: () => socket.destroy(), closed };
  }

  /** Sends POSTs on new and on kept connections while `work` runs. Returns their failures, with the time. */
  async failuresDuring(url: string, agent: Agent, work: () => Promise<void>): Promise<string[]> {
    const failures: string[] = [];
    const over = new AbortController();
    const clients = [{}, {}, { agent }, { agent }].map(async (visit) => {
      while (!over.signal.aborted)
        await this.seen(url, { ...visit, method: 'POST' }).catch((error: unknown) =>
          failures.push(`${new Date().toISOString()} ${String(error)}`),
        );
    });
    await work().finally(() => over.abort());
    await Promise.all(clients);
    return failures;
  }
}
