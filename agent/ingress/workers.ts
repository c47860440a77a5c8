/**
 * Tracks the HAProxy workers of all proxy containers. It finds them through the masters' sockets in the proxy's folder,
 * so it does not need the engine.
 */
import type { Clock } from '../../lib/clock.js';
import { messageOf } from '../../lib/errors.js';
import type { Log } from '../../lib/log.js';
import type { ProxyFolder } from './folder.js';
import { Master } from './master.js';
import type { Worker } from './worker.js';

export class Workers {
  readonly #folder: ProxyFolder;
  readonly #clock: Clock;
  readonly #log: Log;
  /** By the container's sequence number, the newest first. */
  #masters = new Map<number, Master>();

  constructor(folder: ProxyFolder, { clock, log }: { clock: Clock; log: Log }) {
    this.#folder = folder;
    this.#clock = clock;
    this.#log = log;
  }

  get all(): Worker[] {
    return [...this.#masters.values()].flatMap((master) => master.workers);
  }
  /** The newest master with a worker that accepts new connections. */
  get master(): Master | undefined {
    return [...this.#masters.values()].find((master) => master.serving);
  }
  get serving(): Worker | undefined {
    return this.master?.serving;
  }
  serves(number: number): boolean {
    return this.#masters.get(number)?.serving !== undefined;
  }

  async look(): Promise<void> {
    const masters = new Map<number, Master>();
    for (const socket of await this.#folder.sockets()) {
      const master = this.#masters.get(socket.number) ?? new Master(socket, this.#clock);
      masters.set(socket.number, master);
      await this.#tried(master.look(socket));
    }
    this.#masters = masters;
  }

  /** Failures are only logged, since a worker may exit at any moment. */
  async each(work: (worker: Worker) => Promise<void>): Promise<void> {
    for (const worker of this.all) await this.#tried(work(worker));
  }

  async #tried(work: Promise<void>): Promise<void> {
    try {
      await work;
    } catch (error) {
      this.#log.debug({ err: messageOf(error) }, 'a process of the proxy did not do what it was told');
    }
  }
}
