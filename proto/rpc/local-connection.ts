/** The connection of a client from local-client.ts. */
import { connect as openSession, constants, type ClientHttp2Session } from 'node:http2';
import type { Duplex } from 'node:stream';
import { SystemClock, type Millis } from '../../lib/clock.js';
import type { ErrorCode } from '../../lib/errors.js';
import { FEATURE_LEVEL } from '../../lib/version.js';
import { AUTHOR_KEY, authorHeader } from './author.js';
import { LEVEL_KEY } from './feature-level.js';

const systemClock = new SystemClock();

/**
 * What an error of the daemon means for its connection. "leave": later calls dial again. "broken": the call also ends
 * as if the connection had broken, so that its caller finds out elsewhere what became of it.
 */
export type Verdict = 'stay' | 'leave' | 'broken';

/** How a client reaches a daemon. */
export interface Dialer {
  /** Names the daemon in errors. */
  addr(): string;
  /** `wasDismissed`: the daemon has closed the last connection in order, as it does with idle ones. */
  dial(wasDismissed: boolean): Promise<Duplex>;
  /** The connection is ended if a ping has no answer after this time. Default: no pings. */
  silenceMs?: Millis;
  /** Default: "stay". */
  judge?(code: ErrorCode): Verdict;
}

/** The first call opens it, and so does the first call after it broke. */
export class Connection {
  isClosed = false;
  /** What each call says about its caller. */
  readonly headers: Readonly<Record<string, string>>;
  readonly dialer: Dialer;
  /** With those that were left, but still serve a stream. */
  readonly #sessions = new Set<ClientHttp2Session>();
  #ready: Promise<ClientHttp2Session> | undefined;
  /** The session of `#ready`, once the daemon has answered. */
  #session: ClientHttp2Session | undefined;
  #wasDismissed = false;

  constructor(dialer: Dialer, author: string) {
    this.headers = { [LEVEL_KEY]: String(FEATURE_LEVEL), [AUTHOR_KEY]: authorHeader(author) };
    this.dialer = dialer;
  }

  /**
   * Resolves when the daemon has answered on the connection. A daemon that hangs still accepts connections. If the
   * request was sent then, the daemon might execute it after the command has given up.
   */
  ready(): Promise<ClientHttp2Session> {
    if (this.isClosed) return Promise.reject(new Error('the connection was closed'));
    if (this.#session?.closed || this.#session?.destroyed) this.#forget();
    return (this.#ready ??= this.#open().catch((error: unknown) => {
      this.#forget();
      throw error;
    }));
  }

  /** Takes note of an error that the daemon has sent on `session`. */
  judge(session: ClientHttp2Session, code: ErrorCode): Verdict {
    const verdict = this.dialer.judge?.(code) ?? 'stay';
    if (verdict !== 'stay' && session === this.#session) {
      this.#forget();
      systemClock.after(0, () => session.close());
    }
    return verdict;
  }

  /**
   * Closes the connection for good. This must not happen within a callback of the session, such as after an answer:
   * Node.js 20 damages its memory if it destroys a session with open streams there.
   */
  close(): void {
    this.isClosed = true;
    systemClock.after(0, () => this.#sessions.forEach((session) => session.destroy()));
  }

  #forget(): void {
    this.#ready = this.#session = undefined;
  }

  async #open(): Promise<ClientHttp2Session> {
    const wasDismissed = this.#wasDismissed;
    this.#wasDismissed = false;
    const socket = await this.dialer.dial(wasDismissed);
    if (this.isClosed) {
      socket.destroy();
      throw new Error('the connection was closed');
    }
    const session = openSession('http://localhost', { createConnection: () => socket });
    this.#sessions.add(session);
    session.once('close', () => this.#sessions.delete(session));
    session.once('goaway', (code) => {
      if (session === this.#session) this.#wasDismissed = code === constants.NGHTTP2_NO_ERROR;
    });
    if (this.dialer.silenceMs !== undefined) endIfSilent(session, socket, this.dialer.silenceMs);
    await new Promise((resolve, reject) => {
      session.once('remoteSettings', resolve);
      session.on('error', reject);
      session.once('close', () => reject(new Error('the connection broke')));
    });
    return (this.#session = session);
  }
}

function endIfSilent(session: ClientHttp2Session, socket: Duplex, silenceMs: Millis): void {
  let isAwaited = false;
  const check = (): void => {
    if (session.destroyed) return;
    if (isAwaited) {
      session.destroy(new Error(`no answer for ${silenceMs / 1000} s`));
      socket.destroy(); // the session would first wait until its last words are sent
      return;
    }
    isAwaited = true;
    session.ping(() => (isAwaited = false));
    cancel = systemClock.after(silenceMs, check);
  };
  let cancel = systemClock.after(silenceMs, check);
  socket.once('close', () => cancel());
  session.once('close', () => cancel());
}
