/**
 * Tracks all open browser tabs, and the cached cluster state that they share: a live copy of the cluster's objects
 * (`mirror`), and a summary of it for display. While no tab is open, the web UI puts no load on the
 * manager.
 */
import type { WebSocket } from 'ws';
import type { Cancel, Millis } from '../../lib/clock.js';
import type { GrantHolder } from '../../proto/rpc/caller.js';
import type { ServerHello } from '../protocol/messages.js';
import type { WebUiBackend } from './backend.js';
import { callHandlers } from './calls.js';
import { ClusterMirror } from './mirror.js';
import { ClusterSummaryPublisher } from './picture/publisher.js';
import { TabConnection, type AnyCallHandler } from './tab.js';

/** The cache is kept for this long after the last tab has closed, since that tab may only be reloading. */
const LINGER_MS: Millis = 30_000;

const HANDLERS: ReadonlyMap<string, AnyCallHandler> = new Map(Object.entries(callHandlers));

interface SharedCache {
  mirror: ClusterMirror;
  summaryPublisher: ClusterSummaryPublisher;
  stop: AbortController;
}

export class TabRegistry {
  readonly #backend: WebUiBackend;
  readonly #serverInfo: Pick<ServerHello, 'host' | 'version' | 'build'>;
  readonly #sockets = new Set<WebSocket>();
  #cache: SharedCache | undefined;
  #cancelLinger: Cancel | undefined;

  constructor(backend: WebUiBackend, serverInfo: Pick<ServerHello, 'host' | 'version' | 'build'>) {
    this.#backend = backend;
    this.#serverInfo = serverInfo;
  }

  get size(): number {
    return this.#sockets.size;
  }

  /** Serves the socket of a user who is signed in, until it closes. */
  serve(socket: WebSocket, user: GrantHolder): void {
    this.#cancelLinger?.();
    const { mirror, summaryPublisher } = (this.#cache ??= this.#startCache());
    this.#sockets.add(socket);
    socket.on('close', () => {
      if (this.#sockets.delete(socket) && this.size === 0)
        this.#cancelLinger = this.#backend.clock.after(LINGER_MS, () => this.#stopCache());
    });
    new TabConnection(socket, { ...this.#backend, user, mirror, summaryPublisher }, HANDLERS).start(this.#serverInfo);
  }

  close(): void {
    for (const socket of this.#sockets) socket.terminate();
    this.#sockets.clear();
    this.#cancelLinger?.();
    this.#stopCache();
  }

  #startCache(): SharedCache {
    const mirror = new ClusterMirror();
    const summaryPublisher = new ClusterSummaryPublisher(this.#backend, mirror);
    const stop = new AbortController();
    for (const loop of [summaryPublisher.run(stop.signal), mirror.run(this.#backend, stop.signal)]) {
      loop.catch((error: unknown) => {
        if (!stop.signal.aborted) this.#backend.log.error({ err: error }, 'the web UI no longer follows the cluster');
      });
    }
    return { mirror, summaryPublisher, stop };
  }

  #stopCache(): void {
    this.#cache?.stop.abort();
    this.#cache = undefined;
  }
}
