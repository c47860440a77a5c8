/**
 * Sends the requests to one ACME authority, one at a time. Caches its directory, tracks nonces, and signs the requests.
 */
import { HOUR, type Clock, type Millis } from '../../../../lib/clock.js';
import { getErrorMessage } from '../../../../lib/errors.js';
import { limits } from '../../../../lib/limits.js';
import { Mutex } from '../../../../lib/mutex.js';
import type { AcmeSettings } from '../../../../proto/gen/swarm/v1/AcmeSettings.js';
import {
  getSystemErrorCode,
  sendOutboundRequest,
  type OutboundResponse,
  type OutboundRequest,
} from '../../outbound/http.js';
import { AuthorityFailure, type AcmeAccount } from '../authority.js';
import { parseAcmeResponse, AcmeDirectory, toAuthorityFailure, getProblemType } from './responses.js';
import { toPublicJwk, signWithAccountKey } from './jws.js';

/** An authority may reject any nonce. Its error response carries the next one. */
const NONCE_TRIES = 10;
const DIRECTORY_TTL_MS: Millis = HOUR;

export class AcmeSession {
  readonly #settings: AcmeSettings;
  readonly #clock: Clock;
  readonly #signal: AbortSignal;
  readonly #mutex = new Mutex();
  #directory: { content: Promise<AcmeDirectory>; until: Millis } | undefined;
  #nonce: string | undefined;
  #lastUnavailableError: AuthorityFailure | undefined;

  constructor(settings: AcmeSettings, clock: Clock, signal: AbortSignal) {
    this.#settings = settings;
    this.#clock = clock;
    this.#signal = signal;
  }

  getDirectory(): Promise<AcmeDirectory> {
    const now = this.#clock.monotonic();
    if (!this.#directory || now >= this.#directory.until)
      this.#directory = { content: this.#readDirectory(), until: now + DIRECTORY_TTL_MS };
    return this.#directory.content;
  }

  get(url: string): Promise<OutboundResponse> {
    return this.#runExclusive(() => this.#send(url, { method: 'GET' }));
  }

  /**
   * Sends a signed request. An account that is not registered yet has no URL (`kid`), and sends its public key instead.
   * A request without content only reads (POST-as-GET).
   */
  async post({ key, account_url: kid }: AcmeAccount, url: string, content?: object): Promise<OutboundResponse> {
    const { newNonce } = await this.getDirectory();
    const signer = kid === '' ? { jwk: toPublicJwk(key) } : { kid };
    return this.#runExclusive(async () => {
      for (let tries = 1; ; tries++) {
        if (this.#nonce === undefined) this.#requireSuccess(await this.#send(newNonce, { method: 'HEAD' }));
        const body = JSON.stringify(signWithAccountKey(key, { ...signer, url, nonce: this.#nonce }, content));
        this.#nonce = undefined;
        const headers = { 'content-type': 'application/jose+json' };
        const reply = await this.#send(url, { method: 'POST', headers, body });
        if (reply.status !== 400 || getProblemType(reply) !== 'badNonce' || tries === NONCE_TRIES) return reply;
      }
    });
  }

  async #readDirectory(): Promise<AcmeDirectory> {
    try {
      return parseAcmeResponse(AcmeDirectory, await this.get(this.#settings.directory));
    } catch (error) {
      this.#directory = undefined;
      if (!(error instanceof AuthorityFailure)) throw error;
      throw new AuthorityFailure('unavailable', error.message, error.retryAt);
    }
  }

  /** If one request finds the authority unavailable, the requests queued behind it fail with the same error. */
  #runExclusive(request: () => Promise<OutboundResponse>): Promise<OutboundResponse> {
    const errorWhenQueued = this.#lastUnavailableError;
    return this.#mutex.run(async () => {
      if (this.#lastUnavailableError && this.#lastUnavailableError !== errorWhenQueued)
        throw this.#lastUnavailableError;
      try {
        return this.#requireSuccess(await request());
      } catch (error) {
        if (error instanceof AuthorityFailure && error.kind === 'unavailable') this.#lastUnavailableError = error;
        throw error;
      }
    });
  }

  #requireSuccess(reply: OutboundResponse): OutboundResponse {
    if (reply.status >= 300) throw toAuthorityFailure(reply, this.#clock.now());
    return reply;
  }

  async #send(url: string, request: Pick<OutboundRequest, 'method' | 'headers' | 'body'>): Promise<OutboundResponse> {
    const { ca_certificate: ca, directory } = this.#settings;
    const bounds = { timeout: limits.acme_request_ms, bytesMax: limits.acme_answer_bytes_max, signal: this.#signal };
    try {
      const reply = await sendOutboundRequest(this.#clock, new URL(url), { ...request, ...bounds, ...(ca && { ca }) });
      const nonce = reply.headers['replay-nonce'];
      if (typeof nonce === 'string') this.#nonce = nonce;
      return reply;
    } catch (error) {
      this.#signal.throwIfAborted();
      const code = getSystemErrorCode(error);
      const hint = /SELF_SIGNED|UNABLE_TO_(GET|VERIFY)/.test(code) ? '. Give its root with --acme-ca' : '';
      // If a host name has several addresses and all fail, Node.js's error has no message, so use its code.
      const why = getErrorMessage(error) || code;
      throw new AuthorityFailure('unavailable', `the leader cannot reach ${directory}: ${why}${hint}`);
    }
  }
}
