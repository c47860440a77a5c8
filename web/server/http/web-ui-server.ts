/**
 * Serves the web UI: its static files, the sign-in route, and the WebSocket of each browser tab. A browser signs in by
 * redeeming the token of a one-time link for a lasting token. A `GrantHolder` is the signed-in user, with name and
 * role.
 */
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import { WebSocketServer } from 'ws';
import { swarmError, type SwarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import type { SignInService } from '../../../model/access/sign-ins.js';
import type { GrantHolder } from '../../../proto/rpc/caller.js';
import { SIGN_IN_PATH, SOCKET_PATH, SUBPROTOCOL, TOKEN_PREFIX, type SignInResponse } from '../../protocol/messages.js';
import type { WebUiBackend } from '../backend.js';
import { TabRegistry } from '../tabs.js';
import { sendFile, type StaticFiles } from './files.js';

export interface WebUiServerOptions {
  backend: WebUiBackend;
  signIns: SignInService;
  files: StaticFiles;
  /** The name of this host, and the version of this program. */
  host: string;
  version: string;
}

export class WebUiServer {
  readonly #options: WebUiServerOptions;
  readonly #tabs: TabRegistry;
  readonly #sockets = new WebSocketServer({
    noServer: true,
    clientTracking: false,
    maxPayload: limits.page_message_bytes_max,
    handleProtocols: () => SUBPROTOCOL,
    perMessageDeflate: { serverNoContextTakeover: true, clientNoContextTakeover: true, threshold: 8192 },
  });

  constructor(options: WebUiServerOptions) {
    const { backend, host, version, files } = options;
    this.#options = options;
    this.#tabs = new TabRegistry(backend, { host, version, build: files.build });
  }

  /** Handles all requests except WebSocket upgrades. If it throws, it has not written a response yet. */
  async handleRequest(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const path = getRequestPath(request);
    if (path === SIGN_IN_PATH) return this.#handleSignIn(request, response);
    const file = request.method === 'GET' || request.method === 'HEAD' ? this.#options.files.find(path) : undefined;
    if (!file) throw createNotFoundError(request);
    sendFile(file, request, response);
  }

  /** Returns the user who requests a WebSocket. Throws SIGN_IN_REFUSED. */
  async authenticateUpgrade(request: IncomingMessage): Promise<GrantHolder> {
    if (getRequestPath(request) !== SOCKET_PATH) throw createNotFoundError(request);
    const protocols = (request.headers['sec-websocket-protocol'] ?? '').split(',').map((protocol) => protocol.trim());
    const token = protocols.find((protocol) => protocol.startsWith(TOKEN_PREFIX))?.slice(TOKEN_PREFIX.length) ?? '';
    return this.#options.signIns.find(token);
  }

  /** Serves the WebSocket until it closes, or the sign-in ends. */
  openTab(signIn: GrantHolder, request: IncomingMessage, socket: Duplex, head: Buffer): void {
    this.#sockets.handleUpgrade(request, socket, head, (webSocket) => {
      this.#tabs.serve(webSocket, signIn);
      const cancel = this.#options.signIns.onEnd(signIn.id, () => webSocket.terminate());
      webSocket.on('close', cancel);
    });
  }

  /** Closes the connections of all tabs, and accepts no new ones. */
  close(): void {
    this.#sockets.close();
    this.#tabs.close();
  }

  async #handleSignIn(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { signIns } = this.#options;
    const { method, headers } = request;
    const token = /^Bearer (\S+)$/.exec(headers.authorization ?? '')?.[1] ?? '';
    response.setHeader('cache-control', 'no-store');
    if (method === 'POST') {
      const body: SignInResponse = { token: await signIns.redeem(token) };
      response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(body));
    } else if (method === 'GET' || method === 'DELETE') {
      const { id } = await signIns.find(token);
      if (method === 'DELETE') await signIns.end(id);
      response.writeHead(204).end();
    } else throw createNotFoundError(request);
  }
}

const getRequestPath = ({ url = '' }: IncomingMessage): string => url.replace(/\?.*/s, '');

const createNotFoundError = (request: IncomingMessage): SwarmError =>
  swarmError('NOT_FOUND', { kind: 'route', ref: `${request.method} ${getRequestPath(request)}` });
