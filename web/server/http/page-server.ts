/** Serves the web UI: its static files, the sign-in route, and the WebSocket of each browser tab. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import { WebSocketServer } from 'ws';
import { swarmError, type SwarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import type { SignIns } from '../../../model/access/sign-ins.js';
import type { Holder } from '../../../proto/rpc/caller.js';
import { SIGN_IN_PATH, SOCKET_PATH, SUBPROTOCOL, TOKEN_PREFIX, type SignedIn } from '../../protocol/messages.js';
import type { Backend } from '../backend.js';
import { Tabs } from '../tabs.js';
import { sendFile, type Files } from './files.js';

export interface PageOptions {
  backend: Backend;
  signIns: SignIns;
  files: Files;
  /** The name of this host, and the version of this program. */
  host: string;
  version: string;
}

export class PageServer {
  readonly #options: PageOptions;
  readonly #tabs: Tabs;
  readonly #sockets = new WebSocketServer({
    noServer: true,
    clientTracking: false,
    maxPayload: limits.page_message_bytes_max,
    handleProtocols: () => SUBPROTOCOL,
    perMessageDeflate: { serverNoContextTakeover: true, clientNoContextTakeover: true, threshold: 8192 },
  });

  constructor(options: PageOptions) {
    const { backend, host, version, files } = options;
    this.#options = options;
    this.#tabs = new Tabs(backend, { host, version, build: files.build });
  }

  /** Handles all requests except WebSocket upgrades. If it throws, it has not written a response yet. */
  async answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const path = pathOf(request);
    if (path === SIGN_IN_PATH) return this.#answerSignIn(request, response);
    const file = request.method === 'GET' || request.method === 'HEAD' ? this.#options.files.at(path) : undefined;
    if (!file) throw noRoute(request);
    sendFile(file, request, response);
  }

  /** Returns the user who requests a WebSocket. Throws SIGN_IN_REFUSED. */
  async signInOf(request: IncomingMessage): Promise<Holder> {
    if (pathOf(request) !== SOCKET_PATH) throw noRoute(request);
    const offered = (request.headers['sec-websocket-protocol'] ?? '').split(',').map((each) => each.trim());
    const token = offered.find((each) => each.startsWith(TOKEN_PREFIX))?.slice(TOKEN_PREFIX.length) ?? '';
    return this.#options.signIns.find(token);
  }

  /** Serves the WebSocket until it closes, or the sign-in ends. */
  openTab(signIn: Holder, request: IncomingMessage, socket: Duplex, head: Buffer): void {
    this.#sockets.handleUpgrade(request, socket, head, (tab) => {
      this.#tabs.serve(tab, signIn);
      const cancel = this.#options.signIns.onEnd(signIn.id, () => tab.terminate());
      tab.on('close', cancel);
    });
  }

  /** Closes the connections of all tabs, and accepts no new ones. */
  close(): void {
    this.#sockets.close();
    this.#tabs.close();
  }

  async #answerSignIn(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { signIns } = this.#options;
    const { method, headers } = request;
    const token = /^Bearer (\S+)$/.exec(headers.authorization ?? '')?.[1] ?? '';
    response.setHeader('cache-control', 'no-store');
    if (method === 'POST') {
      const answer: SignedIn = { token: await signIns.redeem(token) };
      response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(answer));
    } else if (method === 'GET' || method === 'DELETE') {
      const { id } = await signIns.find(token);
      if (method === 'DELETE') await signIns.end(id);
      response.writeHead(204).end();
    } else throw noRoute(request);
  }
}

const pathOf = ({ url = '' }: IncomingMessage): string => url.replace(/\?.*/s, '');

const noRoute = (request: IncomingMessage): SwarmError =>
  swarmError('NOT_FOUND', { kind: 'route', ref: `${request.method} ${pathOf(request)}` });
