/**
 * The HTTP or HTTPS server of the web UI. It limits the resources that unauthenticated clients can use, rejects the
 * requests that guards.ts forbids, and passes all others to the `WebUiServer`. The caller must make `server` listen.
 */
import * as http from 'node:http';
import * as https from 'node:https';
import type { Socket } from 'node:net';
import type { SecureContextOptions } from 'node:tls';
import { serializeRequests, limitPipelining } from '../../../engine/http/pipelining.js';
import { assert } from '../../../lib/assert.js';
import { SwarmError, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import type { Log } from '../../../lib/log.js';
import { getConnectionLimit } from '../../../lib/open-files.js';
import { ConnectionLimiter } from '../../../proto/rpc/connections.js';
import { checkRequest, SECURITY_HEADERS, type WebUiExposure } from './guards.js';
import type { WebUiServer } from './web-ui-server.js';

const SERVER_OPTIONS = {
  ...limitPipelining(limits.pipelined_requests_max),
  headersTimeout: limits.page_request_ms,
  requestTimeout: limits.page_request_ms,
  connectionsCheckingInterval: limits.page_request_ms / 4,
};
const TLS_OPTIONS = { minVersion: 'TLSv1.2', handshakeTimeout: limits.page_request_ms } as const;
const PLAIN_TEXT = 'text/plain; charset=utf-8';
/** While the web UI is unavailable, browsers are told to reload after this many seconds. */
const RELOAD_AFTER_SECONDS = 5;

export interface WebUiListenerOptions {
  /** How browsers reach the web UI: on loopback, directly over TLS, or through a reverse proxy. */
  exposure: WebUiExposure;
  /** Returns the current server. Throws PAGE_UNAVAILABLE while there is none. */
  getServer: () => WebUiServer;
  log: Log;
}

export class WebUiListener {
  readonly server: http.Server | https.Server;
  readonly #options: WebUiListenerOptions;
  /**
   * Limits unauthenticated connections (`pageStrangers`) separately from the WebSockets of signed-in tabs (`pageTabs`).
   * In the names of limits and errors, "page" means the web UI.
   */
  readonly #connections: ConnectionLimiter;
  readonly #tabsMax = getConnectionLimit('pageTabs');

  constructor(options: WebUiListenerOptions) {
    this.#options = options;
    const hasTls = options.exposure.kind === 'tls';
    const server = hasTls
      ? https.createServer({ ...SERVER_OPTIONS, ...TLS_OPTIONS })
      : http.createServer(SERVER_OPTIONS);
    this.server = server;
    this.#connections = new ConnectionLimiter(server, {
      pending: getConnectionLimit('pageStrangers'),
      admitted: this.#tabsMax,
    });
    server.on(
      'request',
      serializeRequests((request, response) => void this.#handleRequest(request, response)),
    );
    server.on('upgrade', (request: http.IncomingMessage, socket: Socket, head: Buffer) => {
      socket.on('error', () => socket.destroy());
      void this.#handleUpgrade(request, socket, head);
    });
    server.on('tlsClientError', ({ code }: NodeJS.ErrnoException, socket: Socket) => {
      const rawSocket = this.#connections.findRawSocket(socket);
      if (code === 'ERR_SSL_HTTP_REQUEST' && rawSocket) writeRawError(rawSocket, swarmError('PAGE_NEEDS_TLS', {}));
    });
  }

  /** Uses this certificate for new connections. Throws if the certificate is invalid, or does not match the key. */
  setCertificate(pair: Pick<SecureContextOptions, 'cert' | 'key'>): void {
    assert(this.server instanceof https.Server, 'only a front with TLS has a certificate');
    this.server.setSecureContext({ ...TLS_OPTIONS, ...pair });
  }

  async close(): Promise<void> {
    const closed = new Promise((resolve) => this.server.close(resolve));
    this.#connections.destroyAll();
    await closed;
  }

  async #handleRequest(request: http.IncomingMessage, response: http.ServerResponse): Promise<void> {
    response.setHeaders(SECURITY_HEADERS);
    try {
      checkRequest(request, this.#options.exposure);
      await this.#options.getServer().handleRequest(request, response);
    } catch (error) {
      const { code, httpStatus, message } = this.#toSwarmError(error);
      if (code === 'PAGE_UNAVAILABLE') response.setHeader('refresh', RELOAD_AFTER_SECONDS);
      response.writeHead(httpStatus, { 'content-type': PLAIN_TEXT, 'cache-control': 'no-store' }).end(`${message}\n`);
    }
  }

  async #handleUpgrade(request: http.IncomingMessage, socket: Socket, head: Buffer): Promise<void> {
    try {
      checkRequest(request, this.#options.exposure);
      const webUi = this.#options.getServer();
      const signIn = await webUi.authenticateUpgrade(request);
      if (!this.#connections.admit(socket))
        throw swarmError('LIMIT_REACHED', { what: 'the number of open tabs', limit: this.#tabsMax });
      webUi.openTab(signIn, request, socket, head);
    } catch (error) {
      writeRawError(socket, this.#toSwarmError(error));
    }
  }

  #toSwarmError(error: unknown): SwarmError {
    if (error instanceof SwarmError) return error;
    this.#options.log.error({ err: error }, 'a request for the web UI has failed');
    return swarmError('INTERNAL', { detail: "see the server's log" });
  }
}

/** Writes an error response to a socket that the HTTP server no longer manages. */
function writeRawError(socket: Socket, { httpStatus, message }: SwarmError): void {
  const head = [
    `HTTP/1.1 ${httpStatus} ${http.STATUS_CODES[httpStatus]}`,
    `content-type: ${PLAIN_TEXT}`,
    'connection: close',
  ];
  socket.end(`${head.join('\r\n')}\r\n\r\n${message}\n`, () => socket.destroy());
}
