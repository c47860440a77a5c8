/**
 * Authenticates the Docker API's TLS clients by their certificates, and closes a client's connections when its access
 * ends. The managers store a "grant" for each client certificate: the user's name, role and expiry. The user is the
 * grant's "holder".
 */
import type { X509Certificate } from 'node:crypto';
import type { Duplex } from 'node:stream';
import type { TLSSocket } from 'node:tls';
import { HOUR, parseTime, formatRfc3339, type Clock, type Millis } from '../lib/clock.js';
import { swarmError } from '../lib/errors.js';
import type { Log } from '../lib/log.js';
import type { ClusterApi } from '../model/cluster-api.js';
import { sanitizeAuthor } from '../proto/rpc/author.js';
import type { GrantHolder } from '../proto/rpc/caller.js';

const WARNING_INTERVAL: Millis = HOUR;

interface Options {
  /** Throws while this host is not a manager. */
  cluster: () => ClusterApi;
  clock: Clock;
  log: Log;
}

export class TlsAuthenticator {
  readonly #options: Options;
  readonly #holders = new WeakMap<Duplex, Promise<GrantHolder>>();
  /** The open connections that are closed when their grant ends, for example because it is revoked. */
  readonly #watchedSockets = new Set<Duplex>();
  #warnedAt: Millis = -Infinity;

  constructor(options: Options) {
    this.#options = options;
  }

  /**
   * The result is cached for the life of the connection. Rejects with ACCESS_ENDED, or with the reason why this manager
   * cannot check the certificate.
   */
  authenticate(socket: TLSSocket): Promise<GrantHolder> {
    return this.#holders.getOrInsertComputed(socket, () => this.#identify(socket));
  }

  /** Must be called when this host's manager has stopped, since revocations no longer arrive. */
  disconnectAll(): void {
    for (const socket of this.#watchedSockets) socket.destroy();
  }

  async #identify(socket: TLSSocket): Promise<GrantHolder> {
    const certificate = socket.getPeerX509Certificate();
    if (!certificate) throw swarmError('CERTIFICATE_MISSING', { method: 'this API' });
    const name = readCommonName(certificate);
    const expiresAt = parseTime(certificate.validTo);
    if (expiresAt <= this.#options.clock.now()) throw this.#reportExpired(name, expiresAt);
    const { holders } = this.#options.cluster();
    const holder = await holders.findByCertificate(certificate.raw);
    // `authorized`: the API's root CA itself has signed it, as it did before certificates had grants.
    const why = socket.authorized ? 'has no role' : 'was revoked, or is of another swarm';
    if (!holder) throw swarmError('ACCESS_ENDED', { name, why });
    if (socket.destroyed) return holder;
    const unsubscribe = holders.onEnd(holder.id, () => socket.destroy());
    this.#watchedSockets.add(socket);
    socket.once('close', () => {
      unsubscribe();
      this.#watchedSockets.delete(socket);
    });
    return holder;
  }

  /**
   * Returns the error for an expired certificate. The warning is rate-limited, since the client may be a forgotten
   * pipeline that retries every second.
   */
  #reportExpired(name: string, expiresAt: Millis): Error {
    const { clock, log } = this.#options;
    const error = swarmError('ACCESS_ENDED', { name, why: `expired at ${formatRfc3339(expiresAt)}` });
    if (clock.monotonic() - this.#warnedAt < WARNING_INTERVAL) return error;
    this.#warnedAt = clock.monotonic();
    log.warn({ reason: error.message }, 'a client of the API was refused');
    return error;
  }
}

function readCommonName(certificate: X509Certificate): string {
  const [, name = ''] = /^CN=(.*)$/m.exec(certificate.subject) ?? [];
  return sanitizeAuthor(name).slice(0, 64);
}
