import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import http, { type Agent, type ClientRequest, type IncomingMessage } from 'node:http';
import https from 'node:https';
import type { Answer } from './report.js';

/** A request without a correct answer. `reason` is a word for the statistics. */
export class Failure extends Error {
  readonly reason: string;
  constructor(reason: string, detail: string) {
    super(detail);
    this.reason = reason;
  }
}

export interface Sender {
  /** Sends one request. Rejects with a Failure. */
  send(): Promise<{ answer: Answer; retried: boolean }>;
  /** Closes reused connections. */
  close(): void;
}

export interface SenderOptions {
  url: URL;
  /** Number of connections (for UDP, sockets) to reuse in turn. 0 means a new one for each request. */
  kept: number;
  /** Milliseconds after which a request without a complete answer fails. */
  timeout: number;
  /** The form to post. Without it, the request is a GET. */
  form?: string | undefined;
  /** The name of the site, if the URL has an address. */
  site?: string | undefined;
  /** PEM: the root to trust. */
  ca?: string | undefined;
}

const REASONS: Record<string, string> = {
  ECONNREFUSED: 'refused',
  ECONNRESET: 'reset',
  EPIPE: 'reset',
  EHOSTUNREACH: 'unreachable',
  ENETUNREACH: 'unreachable',
  ETIMEDOUT: 'connect-timeout',
  ENOTFOUND: 'name',
  EAI_AGAIN: 'name',
};

export function failureOf(error: unknown): Failure {
  if (error instanceof Failure) return error;
  const { code = '', message } = error as NodeJS.ErrnoException;
  return new Failure(REASONS[code] ?? 'error', code && !message.includes(code) ? `${code}: ${message}` : message);
}

export const senderFor = (options: SenderOptions): Sender =>
  options.url.protocol === 'udp:' ? new UdpSender(options) : new HttpSender(options);

class HttpSender implements Sender {
  readonly #options: SenderOptions;
  readonly #protocol: typeof http | typeof https;
  readonly #agent: Agent | undefined;

  constructor(options: SenderOptions) {
    this.#options = options;
    this.#protocol = options.url.protocol === 'https:' ? https : http;
    if (options.kept > 0) this.#agent = new this.#protocol.Agent({ keepAlive: true, maxSockets: options.kept });
  }

  async send(): Promise<{ answer: Answer; retried: boolean }> {
    try {
      return { answer: await this.#exchange(this.#agent), retried: false };
    } catch (error) {
      // Every HTTP client retries here (RFC 9112, 9.3.1), because the server may close a connection at the moment when
      // it is reused.
      if (!(error instanceof ClosedBeforeAnswer) || this.#options.form !== undefined) throw error;
      return { answer: await this.#exchange(undefined), retried: true };
    }
  }
  close(): void {
    this.#agent?.destroy();
  }

  #exchange(agent: Agent | undefined): Promise<Answer> {
    const { url, timeout, form, site, ca } = this.#options;
    return new Promise((resolve, reject) => {
      const headers = {
        ...(site !== undefined && { host: site }),
        ...(form !== undefined && { 'content-type': 'application/x-www-form-urlencoded' }),
      };
      const method = form === undefined ? 'GET' : 'POST';
      const call = this.#protocol.request(url, { agent: agent ?? false, method, headers, ca });
      const timer = setTimeout(() => call.destroy(lateness(call, timeout)), timeout);
      const fail = (error: Error): void => {
        clearTimeout(timer);
        reject(error);
      };
      call.once('error', (error) => fail(closedBeforeAnswer(call, error) ?? failureOf(error)));
      call.once('response', (response) => {
        response.once('error', (error) => {
          fail(error instanceof Failure ? error : new Failure('short-body', `${error.message} (${peers(call)})`));
        });
        response.once('end', () => {
          clearTimeout(timer);
          const { statusCode = 0 } = response;
          if (statusCode >= 400) reject(new Failure(`http-${statusCode}`, peers(call)));
          else resolve(answerOf(response));
        });
        response.resume();
      });
      call.end(form);
    });
  }
}

class ClosedBeforeAnswer extends Failure {}

function closedBeforeAnswer(call: ClientRequest, error: NodeJS.ErrnoException): Failure | undefined {
  const { reason, message } = failureOf(error);
  return call.reusedSocket && reason === 'reset' ? new ClosedBeforeAnswer(reason, message) : undefined;
}

function lateness(call: ClientRequest, timeout: number): Failure {
  const { socket } = call;
  const reason = socket === null || socket.connecting ? 'connect-timeout' : 'timeout';
  return new Failure(reason, `nothing within ${timeout} ms (${peers(call)})`);
}

/** Returns both ends of the connection, for a search in the kernel's tables. */
function peers({ socket }: ClientRequest): string {
  const { localAddress = '-', localPort = 0, remoteAddress = '-', remotePort = 0 } = socket ?? {};
  return `${localAddress}:${localPort} > ${remoteAddress}:${remotePort}`;
}

function answerOf({ headers }: IncomingMessage): Answer {
  const header = (name: string): string => String(headers[name] ?? '');
  return { server: header('x-server'), version: header('x-version'), client: header('x-client') };
}

class UdpSender implements Sender {
  readonly #options: SenderOptions;
  readonly #kept = new Map<number, Promise<Socket>>();
  readonly #waiting = new Map<string, (answer: Answer) => void>();
  /** Callbacks of the requests that wait on a socket. They are called if the port turns out to be closed. */
  readonly #refused = new Map<Socket, Set<(error: Error) => void>>();
  #sent = 0;

  constructor(options: SenderOptions) {
    this.#options = options;
  }

  async send(): Promise<{ answer: Answer; retried: boolean }> {
    const { kept } = this.#options;
    const id = String(this.#sent++);
    const socket = await (kept > 0 ? this.#keptAt(Number(id) % kept) : this.#open());
    try {
      return { answer: await this.#exchange(socket, id), retried: false };
    } catch (error) {
      throw failureOf(error);
    } finally {
      this.#waiting.delete(id);
      if (kept === 0) this.#end(socket);
    }
  }
  close(): void {
    for (const opening of this.#kept.values()) void opening.then((socket) => this.#end(socket));
  }

  #keptAt(place: number): Promise<Socket> {
    const known = this.#kept.get(place);
    if (known) return known;
    const opening = this.#open().catch((error: unknown) => {
      this.#kept.delete(place); // the next request tries again
      throw error;
    });
    this.#kept.set(place, opening);
    return opening;
  }

  /**
   * Opens a connected socket. It reports a closed port, and only receives answers from the address to which it sends.
   */
  async #open(): Promise<Socket> {
    const { hostname, port } = this.#options.url;
    const [, ipv6] = /^\[(.*)\]$/.exec(hostname) ?? [];
    const socket = createSocket(ipv6 === undefined ? 'udp4' : 'udp6');
    const refused = new Set<(error: Error) => void>();
    this.#refused.set(socket, refused);
    const opened = once(socket, 'connect'); // rejects if an error occurs
    socket.connect(Number(port), ipv6 ?? hostname);
    await opened.catch((error: unknown) => {
      this.#end(socket);
      throw failureOf(error);
    });
    socket.on('error', (error) => {
      for (const tell of refused) tell(error);
    });
    socket.on('message', (message) => {
      const { id, server, version, client } = JSON.parse(message.toString()) as Answer & { id: string };
      this.#waiting.get(id)?.({ server, version, client });
    });
    return socket;
  }
  #end(socket: Socket): void {
    this.#refused.delete(socket);
    socket.close();
  }

  #exchange(socket: Socket, id: string): Promise<Answer> {
    const { timeout } = this.#options;
    const refused = this.#refused.get(socket);
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => {
        finish(() => reject(new Failure('timeout', `nothing within ${timeout} ms (port ${socket.address().port})`)));
      }, timeout);
      const fail = (error: Error): void => finish(() => reject(error));
      const finish = (outcome: () => void): void => {
        clearTimeout(timer);
        refused?.delete(fail);
        outcome();
      };
      refused?.add(fail);
      this.#waiting.set(id, (answer) => finish(() => resolve(answer)));
      socket.send(id, (error) => {
        if (error) fail(error);
      });
    });
  }
}
