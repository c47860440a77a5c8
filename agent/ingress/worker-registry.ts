/**
 * Tracks the HAProxy worker processes of this node's reverse proxy, which may have several containers while one
 * replaces another. Each container has a master process, whose control socket is in the proxy's folder on the host. The
 * workers are found through these sockets, so the Docker engine is not needed.
 */
import type { Clock } from '../../lib/clock.js';
import { getErrorMessage } from '../../lib/errors.js';
import type { Log } from '../../lib/log.js';
import type { ProxyFolder } from './folder.js';
import { HaproxyMaster } from './master.js';
import type { HaproxyWorker } from './worker.js';

export class WorkerRegistry {
  readonly #folder: ProxyFolder;
  readonly #clock: Clock;
  readonly #log: Log;
  /** By the container's sequence number, the newest first. */
  #masters = new Map<number, HaproxyMaster>();

  constructor(folder: ProxyFolder, { clock, log }: { clock: Clock; log: Log }) {
    this.#folder = folder;
    this.#clock = clock;
    this.#log = log;
  }

  get all(): HaproxyWorker[] {
    return [...this.#masters.values()].flatMap((master) => master.workers);
  }
  /** The newest master with a worker that accepts new connections. */
  get master(): HaproxyMaster | undefined {
    return this.#masters.values().find((master) => master.serving);
  }
  /** The worker that accepts new connections. */
  get serving(): HaproxyWorker | undefined {
    return this.master?.serving;
  }
  isContainerServing(sequenceNumber: number): boolean {
    return this.#masters.get(sequenceNumber)?.serving !== undefined;
  }

  async refresh(): Promise<void> {
    const masters = new Map<number, HaproxyMaster>();
    for (const socket of await this.#folder.listMasterSockets()) {
      const master = this.#masters.get(socket.number) ?? new HaproxyMaster(socket, this.#clock);
      masters.set(socket.number, master);
      await this.#logErrors(master.refresh(socket));
    }
    this.#masters = masters;
  }

  /** Failures are only logged, since a worker may exit at any moment. */
  async forEach(work: (worker: HaproxyWorker) => Promise<void>): Promise<void> {
    for (const worker of this.all) await this.#logErrors(work(worker));
  }

  async #logErrors(work: Promise<void>): Promise<void> {
    try {
      await work;
    } catch (error) {
      this.#log.debug({ err: getErrorMessage(error) }, 'a process of the proxy did not do what it was told');
    }
  }
}
