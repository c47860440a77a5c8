/**
 * Serves the Docker API over the network, only to clients whose certificate was signed by this swarm's CA for the API.
 * Only managers serve it, since they can sign their own certificate for their current host names and addresses.
 */
import { once } from 'node:events';
import { createServer, type Server, type ServerOptions } from 'node:https';
import type { Socket } from 'node:net';
import { hostname } from 'node:os';
import type { TLSSocket } from 'node:tls';
import { DAY, isWithinLast, type Cancel, type Clock, type Millis } from '../lib/clock.js';
import { hasCode, getErrorMessage, swarmError } from '../lib/errors.js';
import { limits } from '../lib/limits.js';
import type { Log } from '../lib/log.js';
import { getConnectionLimit } from '../lib/open-files.js';
import { formatAddr, type HostPort } from '../proto/rpc/address.js';
import type { GrantHolder } from '../proto/rpc/caller.js';
import { ConnectionLimiter } from '../proto/rpc/connections.js';
import { createNodeCsr, generateKeys, privateKeyToPem } from '../proto/x509.js';
import type { ClusterApi } from '../model/cluster-api.js';
import { TlsAuthenticator } from './tls-authenticator.js';

const CERTIFICATE_DAYS = 30;
/**
 * How often the listener checks its certificate, and whether this host is still a manager. This is also how long a
 * revoked client certificate may still work.
 */
const RECONCILE_INTERVAL: Millis = 15_000;
const RETRY_DELAY: Millis = 1_000;
/**
 * Idle time before TCP keepalive probes begin. A laptop that was closed does not end its connection, and would leave a
 * shell in a container.
 */
const KEEPALIVE_DELAY: Millis = 120_000;
/** The errors which mean that this host is not a manager, and will not become one without a user's action. */
const NO_MANAGER_CODES = ['NOT_A_MANAGER', 'NO_MANAGER', 'NODE_REMOVED'] as const;
const RENEW_INTERVAL: Millis = DAY;
/** The same response as Go's servers give. The docker command shows it instead of "EOF". */
const PLAIN_HTTP_RESPONSE =
  'HTTP/1.0 400 Bad Request\r\nContent-Type: text/plain; charset=utf-8\r\n\r\n' +
  'Client sent an HTTP request to an HTTPS server. It needs the files that "swarm access add" makes.\n';

export interface TlsListenerOptions {
  /** The address to listen on. */
  at: HostPort;
  /** Throws while this host is not a manager. */
  cluster: () => ClusterApi;
  /** Host names and IP addresses at which clients may reach this host now, the most reliable first. */
  names: () => readonly string[];
  /** Called after each attempt to listen, with its error or "". */
  onListenResult: (err: string) => void;
  clock: Clock;
  log: Log;
  /** Options of the server, besides those for TLS. */
  server?: ServerOptions;
}

interface ServerCertificate {
  root: string;
  names: readonly string[];
  issuedAt: Millis;
}

export class TlsListener {
  readonly #options: TlsListenerOptions;
  readonly #server: Server;
  readonly #connections: ConnectionLimiter;
  readonly #authenticator: TlsAuthenticator;
  #certificate: ServerCertificate | undefined;
  #cancelTimer: Cancel = () => undefined;
  /**
   * Since when the cluster API has failed with one of NO_MANAGER_CODES. Undefined if it works, or fails only
   * temporarily.
   */
  #noManagerSince: Millis | undefined;
  #lastLoggedError = '';
  #isReconciling = false;
  #isClosed = false;

  /** `addHandlers` adds the server's request handlers. Each handler must first call `authenticate`. */
  constructor(options: TlsListenerOptions, addHandlers: (server: Server) => void) {
    this.#options = options;
    this.#authenticator = new TlsAuthenticator(options);
    const server = createServer({
      requestCert: true,
      rejectUnauthorized: false, // TlsAuthenticator checks the certificate
      ALPNProtocols: ['http/1.1'], // attach and exec take over their connection, which HTTP/2 does not allow
      minVersion: 'TLSv1.2',
      ...options.server,
    });
    this.#connections = new ConnectionLimiter(server, {
      pending: getConnectionLimit('apiHandshakes'),
      admitted: getConnectionLimit('administrators'),
    });
    server.on('connection', (socket: Socket) => socket.setKeepAlive(true, KEEPALIVE_DELAY));
    server.on('secureConnection', (socket) => this.#accept(socket));
    server.on('error', ({ message }) => options.log.debug({ reason: message }, 'a connection was not accepted'));
    server.on('tlsClientError', (error: NodeJS.ErrnoException, socket) => {
      options.log.debug({ reason: error.message }, 'a client was refused');
      if (error.code === 'ERR_SSL_HTTP_REQUEST') this.#connections.findRawSocket(socket)?.end(PLAIN_HTTP_RESPONSE);
    });
    addHandlers(server);
    this.#server = server;
  }

  /**
   * Returns the user or machine to which the client's certificate grants access. Rejects with the reason if the client
   * has no access.
   */
  authenticate(socket: TLSSocket): Promise<GrantHolder> {
    return this.#authenticator.authenticate(socket);
  }

  /**
   * Authenticates a new connection. Connections have two limits: `pending` for those that are not authenticated yet,
   * and `admitted` for the others. If the certificate is invalid, the connection stays open as a pending one, so that
   * its first request can be answered with the reason.
   */
  #accept(socket: TLSSocket): void {
    if (!socket.getPeerX509Certificate()) return void socket.destroy();
    // As with local sockets, a client that has closed a program's stdin still waits for the program's output.
    socket.allowHalfOpen = true;
    this.authenticate(socket).then(
      () => this.#connections.admit(socket) || socket.destroy(),
      (error: unknown) => this.#options.log.debug({ reason: getErrorMessage(error) }, 'a client was refused'),
    );
  }

  /**
   * Starts to serve as soon as this host is a manager and the address is free. If listening fails, the node runs
   * without this listener.
   */
  start(): void {
    this.#schedule(0);
  }

  /** Must be called when this host's manager has started or stopped. */
  onManagerChanged(): void {
    this.#authenticator.disconnectAll();
    if (!this.#isReconciling) this.#schedule(0);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#cancelTimer();
    this.#connections.destroyAll();
    if (this.#server.listening) await new Promise((resolve) => this.#server.close(resolve));
  }

  /** The delay is short until the server listens, since a new manager may not have a leader yet. */
  get #nextDelay(): Millis {
    return this.#server.listening ? RECONCILE_INTERVAL : RETRY_DELAY;
  }

  #schedule(delay: Millis): void {
    const { clock, log } = this.#options;
    this.#cancelTimer();
    this.#cancelTimer = clock.after(delay, () => {
      this.#isReconciling = true;
      const done = (err: string): void => {
        this.#options.onListenResult(err);
        this.#isReconciling = false;
        if (!this.#isClosed) this.#schedule(this.#nextDelay);
      };
      this.#reconcile().then(
        () => done(''),
        (error: unknown) => {
          const reason = getErrorMessage(error);
          if (reason !== this.#lastLoggedError) log.warn({ reason }, 'the Docker API is not served over the network');
          this.#lastLoggedError = reason;
          done(reason);
        },
      );
    });
  }

  /**
   * Renews the server's certificate when needed, and starts to listen. If the API's root CA has changed, closes all
   * connections, since their clients have certificates of the old root.
   */
  async #reconcile(): Promise<void> {
    const { cluster, clock, log, at } = this.#options;
    let root: string;
    try {
      const call = { caller: { kind: 'local' }, signal: new AbortController().signal } as const;
      const { api_ca: ca } = await cluster().getCluster({}, call);
      root = ca?.certificate.toString() ?? '';
    } catch (error) {
      const reason = getErrorMessage(error);
      if (reason !== this.#lastLoggedError)
        log.info({ reason }, 'the managers have not said yet who may use the Docker API');
      this.#lastLoggedError = reason;
      this.#stopIfNoLongerManager(error);
      return;
    }
    this.#noManagerSince = undefined;
    const previous = this.#certificate;
    const names = this.#listHostNames();
    const isInCertificate = (name: string): boolean => previous?.names.includes(name) ?? false;
    const now = clock.now();
    if (
      previous?.root !== root ||
      !isWithinLast(RENEW_INTERVAL, previous.issuedAt, now) ||
      !names.every(isInCertificate)
    ) {
      this.#certificate = { root: await this.#renewCertificate(names), names, issuedAt: now };
      if (previous && previous.root !== root) this.#connections.destroyAll();
    }
    if (this.#server.listening || this.#isClosed) return;
    await this.#listen(at);
    log.info({ addr: formatAddr(at) }, 'the Docker API is served over the network');
  }

  /**
   * Stops serving when this host is no longer a manager, since it then does not learn which certificates are revoked.
   * There is a grace period, since a manager may only be restarting.
   */
  #stopIfNoLongerManager(error: unknown): void {
    const { clock, log } = this.#options;
    this.#noManagerSince = NO_MANAGER_CODES.some((code) => hasCode(error, code))
      ? (this.#noManagerSince ?? clock.monotonic())
      : undefined;
    if (this.#noManagerSince === undefined || clock.monotonic() - this.#noManagerSince < RECONCILE_INTERVAL) return;
    if (!this.#server.listening) return;
    log.info({ reason: getErrorMessage(error) }, 'the Docker API is no longer served over the network');
    this.#server.close();
    this.#connections.destroyAll();
  }

  /**
   * Returns the host names and IP addresses for the certificate. The list is truncated, since a host with many networks
   * would exceed the limit.
   */
  #listHostNames(): string[] {
    const all = new Set([hostname(), 'localhost', '127.0.0.1', ...this.#options.names()]);
    return [...all].slice(0, limits.api_hosts_max);
  }

  /** Gets and installs a new server certificate for these names. Returns the root certificate that verifies clients. */
  async #renewCertificate(hosts: string[]): Promise<string> {
    const { cluster } = this.#options;
    const keys = await generateKeys();
    const request = {
      name: 'manager',
      csr: Buffer.from(await createNodeCsr(keys)),
      days: CERTIFICATE_DAYS,
      hosts,
      revoke: false,
    };
    const call = { caller: { kind: 'local' }, signal: new AbortController().signal } as const;
    const { certificate, root } = await cluster().issueApiCertificate(request, call);
    this.#server.setSecureContext({ cert: certificate, key: await privateKeyToPem(keys.privateKey), ca: root });
    return root.toString();
  }

  async #listen({ host, port }: HostPort): Promise<void> {
    const listening = once(this.#server, 'listening'); // rejects on an error, and removes its listeners
    this.#server.listen(port, host);
    try {
      await listening;
    } catch (error) {
      throw swarmError('ADDRESS_IN_USE', { addr: formatAddr({ host, port }), detail: getErrorMessage(error) });
    }
  }
}
