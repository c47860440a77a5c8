/**
 * Opens the CLI's connections to a manager's TLS port (`swarmd --api`). This is one of the CLI's "routes", its ways to
 * reach a daemon. The port serves the Docker API. For the gRPC API, a request to `/swarm/control` upgrades the
 * connection.
 */
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { isIP } from 'node:net';
import type { Duplex } from 'node:stream';
import { connect, type TLSSocket } from 'node:tls';
import { EngineClient, EngineFailure } from '../../engine/client.js';
import { createTunnelTransport } from '../../engine/dialing-agent.js';
import { formatRfc3339, SystemClock, type Millis } from '../../lib/clock.js';
import { getErrorMessage, SwarmError } from '../../lib/errors.js';
import type { ClientCredentials } from '../../model/access/credentials.js';
import type { TlsAddress } from './address.js';
import type { DaemonApi, DaemonRoute } from './route.js';

/** The port for traffic between nodes, which users may give by mistake. */
const CLUSTER_PORT = 2377;
const systemClock = new SystemClock();
/** How OpenSSL and Node.js report that the peer has closed the connection during or right after the handshake. */
const CONNECTION_CLOSED_CODES = /^(ECONNRESET|EPIPE|ERR_SSL_.*ALERT.*)$/;
/** OpenSSL's codes for a certificate from another root CA. */
const UNTRUSTED_ROOT_CODES = /^(UNABLE_TO_(VERIFY|GET_ISSUER)|(DEPTH_ZERO_)?SELF_SIGNED|CERT_SIGNATURE_FAILURE)/;

export class TlsRoute implements DaemonRoute {
  readonly addr: string;
  readonly #address: TlsAddress;
  readonly #credentials: ClientCredentials;
  readonly #timeoutMs: Millis;
  readonly #connectingSockets = new Set<TLSSocket>();

  constructor(address: TlsAddress, credentials: ClientCredentials, timeoutMs: Millis) {
    this.addr = address.text;
    this.#address = address;
    this.#credentials = credentials;
    this.#timeoutMs = timeoutMs;
  }

  async open(api: DaemonApi): Promise<Duplex> {
    const { host, port } = this.#address;
    const { ca, cert, key } = this.#credentials;
    // Expiry is checked here, so that the error can say when it was, and how to get a new certificate.
    const expiresAt = Date.parse(new X509Certificate(cert).validTo);
    if (expiresAt < systemClock.now())
      throw new Error(`the certificate expired at ${formatRfc3339(expiresAt)}. "swarm access add" makes a new one`);
    const socket = connect({ host, port, ca, cert, key, ...(isIP(host) === 0 && { servername: host }) });
    socket.setNoDelay().setKeepAlive(true, this.#timeoutMs);
    const timeoutError = new Error(`no answer within ${this.#timeoutMs / 1000} s`);
    const cancel = systemClock.after(this.#timeoutMs, () => socket.destroy(timeoutError));
    this.#connectingSockets.add(socket);
    try {
      await once(socket, 'secureConnect');
      if (api === 'docker') return socket;
      const transport = { addr: this.addr, ...createTunnelTransport(() => Promise.resolve(socket)) };
      return await new EngineClient(transport).upgrade('/swarm/control');
    } catch (error) {
      socket.destroy();
      throw error;
    } finally {
      cancel();
      this.#connectingSockets.delete(socket);
    }
  }

  /** Turns the failure of a connection into an error with advice for the user. */
  explain(cause: unknown): SwarmError {
    if (cause instanceof EngineFailure && cause.statusCode === 401)
      return new SwarmError('ACCESS_ENDED', cause.message, { cause });
    return new SwarmError(
      'UNREACHABLE',
      `Cannot connect to swarmd at ${this.addr}: ${describeFailure(cause, this.#address.port)}`,
      { cause },
    );
  }

  close(): void {
    for (const socket of this.#connectingSockets) socket.destroy(new Error('the command has ended'));
  }
}

function describeFailure(cause: unknown, port: number): string {
  if (cause instanceof EngineFailure && cause.statusCode === 404)
    return 'a Docker Engine answers there, and not swarmd';
  const { code = '' } = cause as NodeJS.ErrnoException;
  const message = getErrorMessage(cause).trim();
  if (code === 'ECONNREFUSED') return 'nothing listens at that port. Only managers do, if swarmd runs with --api';
  if (port === CLUSTER_PORT) return 'that port is for nodes. Clients use that of swarmd --api, usually 2376';
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID')
    return `its certificate is for other names. Use one of them, or start swarmd with --api-name (${message})`;
  if (UNTRUSTED_ROOT_CODES.test(code))
    return `the credentials are for another swarm, or "swarm api revoke" has ended them (${message})`;
  if (CONNECTION_CLOSED_CODES.test(code))
    return `it has closed the connection, as it does for a certificate that it refuses (${code})`;
  return message || code;
}
