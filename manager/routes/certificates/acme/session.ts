/**
 * Sends the requests to one ACME authority, one at a time. Caches its directory, tracks nonces, and signs the requests.
 */
import { HOUR, type Clock, type Millis } from '../../../../lib/clock.js';
import { messageOf } from '../../../../lib/errors.js';
import { limits } from '../../../../lib/limits.js';
import { Mutex } from '../../../../lib/mutex.js';
import type { AcmeSettings } from '../../../../proto/gen/swarm/v1/AcmeSettings.js';
import { codeOf, exchange, type Reply, type Request } from '../../outbound/http.js';
import { AuthorityFailure, type Account } from '../authority.js';
import { contentOf, Directory, failureOf, problemTypeOf } from './answers.js';
import { publicJwk, signedByAccount } from './jws.js';

/** An authority may reject any nonce. Its error response carries the next one. */
const NONCE_TRIES = 10;
const DIRECTORY_MS: Millis = HOUR;

export class Session {
  readonly #settings: AcmeSettings;
  readonly #clock: Clock;
  readonly #signal: AbortSignal;
  readonly #mutex = new Mutex();
  #directory: { content: Promise<Directory>; until: Millis } | undefined;
  #nonce: string | undefined;
  #lastOutage: AuthorityFailure | undefined;

  constructor(settings: AcmeSettings, clock: Clock, signal: AbortSignal) {
    this.#settings = settings;
    this.#clock = clock;
    this.#signal = signal;
  }

  directory(): Promise<Directory> {
    const now = this.#clock.monotonic();
    if (!this.#directory || now >= this.#directory.until)
      this.#directory = { content: this.#readDirectory(), until: now + DIRECTORY_MS };
    return this.#directory.content;
  }

  get(url: string): Promise<Reply> {
    return this.#exclusively(() => this.#send(url, { method: 'GET' }));
  }

  /** An account without a URL sends its key instead. A request without content only reads. */
  async post({ key, account_url: kid }: Account, url: string, content?: object): Promise<Reply> {
    const { newNonce } = await this.directory();
    const signer = kid === '' ? { jwk: publicJwk(key) } : { kid };
    return this.#exclusively(async () => {
      for (let tries = 1; ; tries++) {
        if (this.#nonce === undefined) this.#accepted(await this.#send(newNonce, { method: 'HEAD' }));
        const body = JSON.stringify(signedByAccount(key, { ...signer, url, nonce: this.#nonce }, content));
        this.#nonce = undefined;
        const headers = { 'content-type': 'application/jose+json' };
        const reply = await this.#send(url, { method: 'POST', headers, body });
        if (reply.status !== 400 || problemTypeOf(reply) !== 'badNonce' || tries === NONCE_TRIES) return reply;
      }
    });
  }

  async #readDirectory(): Promise<Directory> {
    try {
      return contentOf(Directory, await this.get(this.#settings.directory));
    } catch (error) {
      this.#directory = undefined;
      if (!(error instanceof AuthorityFailure)) throw error;
      throw new AuthorityFailure('unavailable', error.message, error.retryAt);
    }
  }

  /** If one request finds the authority unavailable, the requests queued behind it fail with the same error. */
  #exclusively(request: () => Promise<Reply>): Promise<Reply> {
    const known = this.#lastOutage;
    return this.#mutex.run(async () => {
      if (this.#lastOutage && this.#lastOutage !== known) throw this.#lastOutage;
      try {
        return this.#accepted(await request());
      } catch (error) {
        if (error instanceof AuthorityFailure && error.kind === 'unavailable') this.#lastOutage = error;
        throw error;
      }
    });
  }

  #accepted(reply: Reply): Reply {
    if (reply.status >= 300) throw failureOf(reply, this.#clock.now());
    return reply;
  }

  async #send(url: string, request: Pick<Request, 'method' | 'headers' | 'body'>): Promise<Reply> {
    const { ca_certificate: ca, directory } = this.#settings;
    const bounds = { timeout: limits.acme_request_ms, bytesMax: limits.acme_answer_bytes_max, signal: this.#signal };
    try {
      const reply = await exchange(this.#clock, new URL(url), { ...request, ...bounds, ...(ca && { ca }) });
      const nonce = reply.headers['replay-nonce'];
      if (typeof nonce === 'string') this.#nonce = nonce;
      return reply;
    } catch (error) {
      this.#signal.throwIfAborted();
      const code = codeOf(error);
      const hint = /SELF_SIGNED|UNABLE_TO_(GET|VERIFY)/.test(code) ? '. Give its root with --acme-ca' : '';
      // The error of a name with several addresses has no message.
      const why = messageOf(error) || code;
      throw new AuthorityFailure('unavailable', `the leader cannot reach ${directory}: ${why}${hint}`);
    }
  }
}
