/**
 * The route to a manager's TLS port (`swarmd --api`). The port serves the Docker API, and one request upgrades a
 * connection to gRPC.
 */
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { isIP } from 'node:net';
import type { Duplex } from 'node:stream';
import { connect, type TLSSocket } from 'node:tls';
import { EngineClient, EngineFailure } from '../../engine/client.js';
import { throughTunnel } from '../../engine/dialing-agent.js';
import { rfc3339, SystemClock, type Millis } from '../../lib/clock.js';
import { messageOf, SwarmError } from '../../lib/errors.js';
import type { Credentials } from '../../model/access/credentials.js';
import type { TlsAddress } from './address.js';
import type { Api, Route } from './route.js';

const NODES_PORT = 2377;
const systemClock = new SystemClock();
/** How OpenSSL and Node.js report that the peer has closed the connection during or right after the handshake. */
const HUNG_UP = /^(ECONNRESET|EPIPE|ERR_SSL_.*ALERT.*)$/;
/** OpenSSL's codes for a certificate from another root CA. */
const UNTRUSTED = /^(UNABLE_TO_(VERIFY|GET_ISSUER)|(DEPTH_ZERO_)?SELF_SIGNED|CERT_SIGNATURE_FAILURE)/;

export class TlsRoute implements Route {
  readonly addr: string;
  readonly #address: TlsAddress;
  readonly #credentials: Credentials;
  readonly #silenceMs: Millis;
  readonly #opening = new Set<TLSSocket>();

  constructor(address: TlsAddress, credentials: Credentials, silenceMs: Millis) {
    this.addr = address.text;
    this.#address = address;
    this.#credentials = credentials;
    this.#silenceMs = silenceMs;
  }

  async open(api: Api): Promise<Duplex> {
    const { host, port } = this.#address;
    const { ca, cert, key } = this.#credentials;
    // Expiry is checked here, since managers before 0.7.0 just close the connection, which a Docker API client could
    // not tell from a crash.
    const end = Date.parse(new X509Certificate(cert).validTo);
    if (end < systemClock.now())
      throw new Error(`the certificate expired at ${rfc3339(end)}. "swarm access add" makes a new one`);
    const socket = connect({ host, port, ca, cert, key, ...(isIP(host) === 0 && { servername: host }) });
    socket.setNoDelay().setKeepAlive(true, this.#silenceMs);
    const silent = new Error(`no answer within ${this.#silenceMs / 1000} s`);
    const cancel = systemClock.after(this.#silenceMs, () => socket.destroy(silent));
    this.#opening.add(socket);
    try {
      await once(socket, 'secureConnect');
      if (api === 'docker') return socket;
      const transport = { addr: this.addr, ...throughTunnel(() => Promise.resolve(socket)) };
      return await new EngineClient(transport).upgrade('/swarm/control');
    } catch (error) {
      socket.destroy();
      throw error;
    } finally {
      cancel();
      this.#opening.delete(socket);
    }
  }

  explain(cause: unknown): SwarmError {
    if (cause instanceof EngineFailure && cause.statusCode === 401)
      return new SwarmError('ACCESS_ENDED', cause.message, { cause });
    return new SwarmError(
      'UNREACHABLE',
      `Cannot connect to swarmd at ${this.addr}: ${reasonOf(cause, this.#address.port)}`,
      { cause },
    );
  }

  close(): void {
    for (const socket of this.#opening) socket.destroy(new Error('the command has ended'));
  }
}

function reasonOf(cause: unknown, port: number): string {
  if (cause instanceof EngineFailure && cause.statusCode === 404)
    return 'it serves only the Docker API there. Upgrade swarm-ts on the manager, or use ssh://';
  const { code = '' } = cause as NodeJS.ErrnoException;
  const said = messageOf(cause).trim();
  if (code === 'ECONNREFUSED') return 'nothing listens at that port. Only managers do, if swarmd runs with --api';
  if (port === NODES_PORT) return 'that port is for nodes. Clients use that of swarmd --api, usually 2376';
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID')
    return `its certificate is for other names. Use one of them, or start swarmd with --api-name (${said})`;
  if (UNTRUSTED.test(code))
    return `the credentials are for another swarm, or "swarm api revoke" has ended them (${said})`;
  if (HUNG_UP.test(code)) return `it has closed the connection, as it does for a certificate that it refuses (${code})`;
  return said || code;
}
