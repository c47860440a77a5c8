/** Serves the page on an HTTP server: its files, the sign-in, and the WebSocket of each tab. */
import { STATUS_CODES, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import { WebSocketServer } from 'ws';
import { SwarmError, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { SIGN_IN_PATH, SOCKET_PATH, SUBPROTOCOL, TOKEN_PREFIX, type SignedIn } from '../../protocol/messages.js';
import type { Backend } from '../backend.js';
import type { SignIns } from '../sign-ins.js';
import { Tabs } from '../tabs.js';
import { Files, sendFile } from './files.js';
import { checkRequest, GUARD_HEADERS } from './guards.js';

export interface PageOptions {
  backend: Backend;
  signIns: SignIns;
  /** Returns the names under which browsers may ask for the page, in lower case. */
  names: () => readonly string[];
  /** The name of this host, and the version of this program. */
  host: string;
  version: string;
}

export class PageServer {
  readonly #options: PageOptions;
  readonly #files: Files;
  readonly #tabs: Tabs;
  readonly #sockets = new WebSocketServer({
    noServer: true,
    clientTracking: false,
    maxPayload: limits.page_message_bytes_max,
    handleProtocols: () => SUBPROTOCOL,
    perMessageDeflate: { serverNoContextTakeover: true, clientNoContextTakeover: true, threshold: 8192 },
  });

  private constructor(options: PageOptions, files: Files) {
    this.#options = options;
    this.#files = files;
    this.#tabs = new Tabs(options.backend, { host: options.host, version: options.version, build: files.build });
  }

  static async create(options: PageOptions): Promise<PageServer> {
    return new PageServer(options, await Files.load());
  }

  serveOn(server: Server): void {
    server.on('request', (request, response) => {
      response.setHeaders(GUARD_HEADERS);
      this.#answer(request, response).catch((error: unknown) => {
        const { httpStatus, message } = this.#refusalOf(error);
        response.writeHead(httpStatus, { 'content-type': 'text/plain; charset=utf-8' }).end(`${message}\n`);
      });
    });
    server.on('upgrade', (request, socket, head) => {
      socket.on('error', () => socket.destroy());
      this.#upgrade(request, socket, head).catch((error: unknown) => {
        const { httpStatus } = this.#refusalOf(error);
        const answer = `HTTP/1.1 ${httpStatus} ${STATUS_CODES[httpStatus]}\r\nconnection: close\r\n\r\n`;
        socket.end(answer, () => socket.destroy());
      });
    });
  }

  /** Ends the connections of all tabs. */
  close(): void {
    this.#sockets.close();
    this.#tabs.close();
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    checkRequest(request, this.#options.names());
    const { method = '' } = request;
    const path = pathOf(request);
    if (path === SIGN_IN_PATH) return this.#answerSignIn(request, response);
    const file = method === 'GET' || method === 'HEAD' ? this.#files.at(path) : undefined;
    if (!file) throw swarmError('NOT_FOUND', { kind: 'route', ref: `${method} ${path}` });
    sendFile(file, request, response);
  }

  async #answerSignIn({ method = '', headers }: IncomingMessage, response: ServerResponse): Promise<void> {
    const { signIns } = this.#options;
    const token = /^Bearer (\S+)$/.exec(headers.authorization ?? '')?.[1] ?? '';
    response.setHeader('cache-control', 'no-store');
    if (method === 'POST') {
      const answer: SignedIn = { token: await signIns.redeem(token) };
      response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(answer));
    } else if (method === 'GET' || method === 'DELETE') {
      const { id } = await signIns.find(token);
      if (method === 'DELETE') await signIns.end(id);
      response.writeHead(204).end();
    } else throw swarmError('NOT_FOUND', { kind: 'route', ref: `${method} ${SIGN_IN_PATH}` });
  }

  async #upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): Promise<void> {
    const { signIns, names } = this.#options;
    checkRequest(request, names());
    if (pathOf(request) !== SOCKET_PATH) throw swarmError('NOT_FOUND', { kind: 'route', ref: pathOf(request) });
    const offered = (request.headers['sec-websocket-protocol'] ?? '').split(',').map((each) => each.trim());
    const token = offered.find((each) => each.startsWith(TOKEN_PREFIX))?.slice(TOKEN_PREFIX.length) ?? '';
    const signIn = await signIns.find(token);
    if (this.#tabs.size >= limits.page_tabs_max)
      throw swarmError('LIMIT_REACHED', { what: 'the number of open tabs', limit: limits.page_tabs_max });
    this.#sockets.handleUpgrade(request, socket, head, (tab) => {
      this.#tabs.serve(tab, signIn);
      tab.on(
        'close',
        signIns.onEnd(signIn.id, () => tab.terminate()),
      );
    });
  }

  #refusalOf(error: unknown): SwarmError {
    if (error instanceof SwarmError) return error;
    this.#options.backend.log.error({ err: error }, 'a request for the page has failed');
    return swarmError('INTERNAL', { detail: "see the server's log" });
  }
}

const pathOf = ({ url = '' }: IncomingMessage): string => url.replace(/\?.*/s, '');
