/**
 * The HTTP or HTTPS server of the web UI. It limits the resources that unauthenticated clients can use, rejects the
 * requests that guards.ts forbids, and passes all others to the `WebUiServer`. The caller must make `server` listen.
 */
import * as http from 'node:http';
import * as https from 'node:https';
import type { Socket } from 'node:net';
import type { SecureContextOptions } from 'node:tls';
import { inOrder, limitPipelining } from '../../../engine/http/pipelining.js';
import { assert } from '../../../lib/assert.js';
import { SwarmError, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import type { Log } from '../../../lib/log.js';
import { connectionsMax } from '../../../lib/open-files.js';
import { Connections } from '../../../proto/rpc/connections.js';
import { checkRequest, GUARD_HEADERS, type Entrance } from './guards.js';
import type { PageServer } from './page-server.js';

const SERVER_OPTIONS = {
  ...limitPipelining(limits.pipelined_requests_max),
  headersTimeout: limits.page_request_ms,
  requestTimeout: limits.page_request_ms,
  connectionsCheckingInterval: limits.page_request_ms / 4,
};
const TLS_OPTIONS = { minVersion: 'TLSv1.2', handshakeTimeout: limits.page_request_ms } as const;
const TEXT = 'text/plain; charset=utf-8';
/** While the web UI is unavailable, browsers are told to reload after this many seconds. */
const REFRESH_S = 5;

export interface FrontOptions {
  entrance: Entrance;
  /** Returns the current server. Throws PAGE_UNAVAILABLE while there is none. */
  page: () => PageServer;
  log: Log;
}

export class Front {
  readonly server: http.Server | https.Server;
  readonly #options: FrontOptions;
  readonly #connections: Connections;
  readonly #tabsMax = connectionsMax('pageTabs');

  constructor(options: FrontOptions) {
    this.#options = options;
    const hasTls = options.entrance.kind === 'tls';
    const server = hasTls
      ? https.createServer({ ...SERVER_OPTIONS, ...TLS_OPTIONS })
      : http.createServer(SERVER_OPTIONS);
    this.server = server;
    this.#connections = new Connections(server, { pending: connectionsMax('pageStrangers'), admitted: this.#tabsMax });
    server.on(
      'request',
      inOrder((request, response) => void this.#answer(request, response)),
    );
    server.on('upgrade', (request: http.IncomingMessage, socket: Socket, head: Buffer) => {
      socket.on('error', () => socket.destroy());
      void this.#upgrade(request, socket, head);
    });
    server.on('tlsClientError', ({ code }: NodeJS.ErrnoException, socket: Socket) => {
      const accepted = this.#connections.accepted(socket);
      if (code === 'ERR_SSL_HTTP_REQUEST' && accepted) refuse(accepted, swarmError('PAGE_NEEDS_TLS', {}));
    });
  }

  /** Uses this certificate for new connections. Throws if the certificate is invalid, or does not match the key. */
  present(pair: Pick<SecureContextOptions, 'cert' | 'key'>): void {
    assert(this.server instanceof https.Server, 'only a front with TLS has a certificate');
    this.server.setSecureContext({ ...TLS_OPTIONS, ...pair });
  }

  async close(): Promise<void> {
    const closed = new Promise((resolve) => this.server.close(resolve));
    this.#connections.destroyAll();
    await closed;
  }

  async #answer(request: http.IncomingMessage, response: http.ServerResponse): Promise<void> {
    response.setHeaders(GUARD_HEADERS);
    try {
      checkRequest(request, this.#options.entrance);
      await this.#options.page().answer(request, response);
    } catch (error) {
      const { code, httpStatus, message } = this.#refusalOf(error);
      if (code === 'PAGE_UNAVAILABLE') response.setHeader('refresh', REFRESH_S);
      response.writeHead(httpStatus, { 'content-type': TEXT, 'cache-control': 'no-store' }).end(`${message}\n`);
    }
  }

  async #upgrade(request: http.IncomingMessage, socket: Socket, head: Buffer): Promise<void> {
    try {
      checkRequest(request, this.#options.entrance);
      const page = this.#options.page();
      const signIn = await page.signInOf(request);
      if (!this.#connections.admit(socket))
        throw swarmError('LIMIT_REACHED', { what: 'the number of open tabs', limit: this.#tabsMax });
      page.openTab(signIn, request, socket, head);
    } catch (error) {
      refuse(socket, this.#refusalOf(error));
    }
  }

  #refusalOf(error: unknown): SwarmError {
    if (error instanceof SwarmError) return error;
    this.#options.log.error({ err: error }, 'a request for the web UI has failed');
    return swarmError('INTERNAL', { detail: "see the server's log" });
  }
}

/** Writes an error response to a socket that the HTTP server no longer manages. */
function refuse(socket: Socket, { httpStatus, message }: SwarmError): void {
  const head = [
    `HTTP/1.1 ${httpStatus} ${http.STATUS_CODES[httpStatus]}`,
    `content-type: ${TEXT}`,
    'connection: close',
  ];
  socket.end(`${head.join('\r\n')}\r\n\r\n${message}\n`, () => socket.destroy());
}
