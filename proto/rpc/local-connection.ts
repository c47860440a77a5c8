/** The HTTP/2 connection to a daemon that the CLI's gRPC client uses (local-client.ts). */
import { connect, constants, type ClientHttp2Session } from 'node:http2';
import type { Duplex } from 'node:stream';
import { SystemClock, type Millis } from '../../lib/clock.js';
import type { ErrorCode } from '../../lib/errors.js';
import { FEATURE_LEVEL } from '../../lib/version.js';
import { AUTHOR_KEY, encodeAuthorHeader } from './author.js';
import { FEATURE_LEVEL_HEADER } from './feature-level.js';

const systemClock = new SystemClock();

/**
 * What an error from the daemon means for the connection. "stay": keep using it. "leave": later calls dial again.
 * "broken": like "leave", and the call also fails as if the connection had broken, so that its caller checks the
 * outcome elsewhere.
 */
export type ConnectionAction = 'stay' | 'leave' | 'broken';

/** How a client reaches a daemon. */
export interface DaemonDialer {
  /** Names the daemon in errors. */
  addr(): string;
  /** `wasClosedGracefully`: the daemon ended the last connection with a clean GOAWAY, as it does with idle ones. */
  dial(wasClosedGracefully: boolean): Promise<Duplex>;
  /** The connection is closed if a ping gets no response within this time. Default: no pings. */
  silenceMs?: Millis;
  /** Decides what an error code means for the connection. Default: "stay". */
  judge?(code: ErrorCode): ConnectionAction;
}

/** Connects lazily: on the first call, and on the first call after the connection broke. */
export class DaemonConnection {
  isClosed = false;
  /** The headers of each call: the feature level, and the user's name for the history of changes. */
  readonly headers: Readonly<Record<string, string>>;
  readonly dialer: DaemonDialer;
  /** Includes abandoned sessions that still serve a stream. */
  readonly #sessions = new Set<ClientHttp2Session>();
  #ready: Promise<ClientHttp2Session> | undefined;
  /** The session of `#ready`, once the daemon has responded. */
  #session: ClientHttp2Session | undefined;
  #wasClosedGracefully = false;
  /** Runs before the first call on each session. If it rejects, the calls fail with that cause, and are not sent. */
  checkDaemon: ((session: ClientHttp2Session) => Promise<void>) | undefined;

  constructor(dialer: DaemonDialer, author: string) {
    this.headers = {
      [FEATURE_LEVEL_HEADER]: String(FEATURE_LEVEL),
      [AUTHOR_KEY]: encodeAuthorHeader(author),
    };
    this.dialer = dialer;
  }

  /**
   * Resolves when the daemon has responded on the connection. Requests wait for that, because a hung daemon still
   * accepts connections. It might otherwise execute a request much later, after the command has given up.
   */
  ready(): Promise<ClientHttp2Session> {
    if (this.isClosed) return Promise.reject(new Error('the connection was closed'));
    if (this.#session?.closed || this.#session?.destroyed) this.#resetSession();
    return (this.#ready ??= this.#open().catch((error: unknown) => {
      this.#resetSession();
      throw error;
    }));
  }

  /** Handles an error that the daemon has sent on `session`, and abandons the session if the dialer says so. */
  handleErrorCode(session: ClientHttp2Session, code: ErrorCode): ConnectionAction {
    const action = this.dialer.judge?.(code) ?? 'stay';
    if (action !== 'stay' && session === this.#session) {
      this.#resetSession();
      systemClock.after(0, () => session.close());
    }
    return action;
  }

  /**
   * Closes the connection for good. This is deferred, since Node.js 26.1 corrupts its memory if a session with open
   * streams is destroyed within one of its own callbacks, such as that of a response.
   */
  close(): void {
    this.isClosed = true;
    systemClock.after(0, () => this.#sessions.forEach((session) => session.destroy()));
  }

  #resetSession(): void {
    this.#ready = this.#session = undefined;
  }

  async #open(): Promise<ClientHttp2Session> {
    const wasClosedGracefully = this.#wasClosedGracefully;
    this.#wasClosedGracefully = false;
    const socket = await this.dialer.dial(wasClosedGracefully);
    if (this.isClosed) {
      socket.destroy();
      throw new Error('the connection was closed');
    }
    const session = connect('http://localhost', { createConnection: () => socket });
    this.#sessions.add(session);
    session.once('close', () => this.#sessions.delete(session));
    session.once('goaway', (code) => {
      if (session === this.#session) this.#wasClosedGracefully = code === constants.NGHTTP2_NO_ERROR;
    });
    if (this.dialer.silenceMs !== undefined) startKeepalive(session, socket, this.dialer.silenceMs);
    await new Promise((resolve, reject) => {
      session.once('remoteSettings', resolve);
      session.on('error', reject);
      session.once('close', () => reject(new Error('the connection broke')));
    });
    await this.checkDaemon?.(session);
    return (this.#session = session);
  }
}

function startKeepalive(session: ClientHttp2Session, socket: Duplex, silenceMs: Millis): void {
  let isPingPending = false;
  const check = (): void => {
    if (session.destroyed) return;
    if (isPingPending) {
      session.destroy(new Error(`no answer for ${silenceMs / 1000} s`));
      socket.destroy(); // the session would wait to flush its last frames
      return;
    }
    isPingPending = true;
    session.ping(() => (isPingPending = false));
    cancel = systemClock.after(silenceMs, check);
  };
  let cancel = systemClock.after(silenceMs, check);
  socket.once('close', () => cancel());
  session.once('close', () => cancel());
}
