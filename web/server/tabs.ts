/**
 * Tracks all open browser tabs, and the cached cluster state that they share: the mirror, and the summary (`picture`)
 * that is derived from it. While no tab is open, the web UI puts no load on the manager.
 */
import type { WebSocket } from 'ws';
import type { Cancel, Millis } from '../../lib/clock.js';
import type { Holder } from '../../proto/rpc/caller.js';
import type { Hello } from '../protocol/messages.js';
import type { Backend } from './backend.js';
import { rows } from './calls.js';
import { Mirror } from './mirror.js';
import { Picture } from './picture/picture.js';
import { Tab, type AnyRow } from './tab.js';

/** The cache is kept for this long after the last tab has closed, since that tab may only be reloading. */
const LINGER: Millis = 30_000;

const ROWS: ReadonlyMap<string, AnyRow> = new Map(Object.entries(rows));

interface Shared {
  mirror: Mirror;
  picture: Picture;
  stop: AbortController;
}

export class Tabs {
  readonly #backend: Backend;
  readonly #about: Pick<Hello, 'host' | 'version' | 'build'>;
  readonly #sockets = new Set<WebSocket>();
  #shared: Shared | undefined;
  #cancelLinger: Cancel | undefined;

  constructor(backend: Backend, about: Pick<Hello, 'host' | 'version' | 'build'>) {
    this.#backend = backend;
    this.#about = about;
  }

  get size(): number {
    return this.#sockets.size;
  }

  /** Serves the socket of a user who is signed in, until it closes. */
  serve(socket: WebSocket, user: Holder): void {
    this.#cancelLinger?.();
    const { mirror, picture } = (this.#shared ??= this.#follow());
    this.#sockets.add(socket);
    socket.on('close', () => {
      if (this.#sockets.delete(socket) && this.size === 0)
        this.#cancelLinger = this.#backend.clock.after(LINGER, () => this.#forget());
    });
    new Tab(socket, { ...this.#backend, user, mirror, picture }, ROWS).start(this.#about);
  }

  close(): void {
    for (const socket of this.#sockets) socket.terminate();
    this.#sockets.clear();
    this.#cancelLinger?.();
    this.#forget();
  }

  #follow(): Shared {
    const mirror = new Mirror();
    const picture = new Picture(this.#backend, mirror);
    const stop = new AbortController();
    for (const loop of [picture.run(stop.signal), mirror.run(this.#backend, stop.signal)]) {
      loop.catch((error: unknown) => {
        if (!stop.signal.aborted) this.#backend.log.error({ err: error }, 'the web UI no longer follows the cluster');
      });
    }
    return { mirror, picture, stop };
  }

  #forget(): void {
    this.#shared?.stop.abort();
    this.#shared = undefined;
  }
}
