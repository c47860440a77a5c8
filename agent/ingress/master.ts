/**
 * A client of HAProxy's master process in one container. The master starts the worker processes, and forwards commands
 * to each of them, including old workers that are still draining.
 */
import { sleep, type Clock, type Millis } from '../../lib/clock.js';
import { hasCode, swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { readFailure, readWorkers } from './answers.js';
import type { FoundSocket } from './folder.js';
import { askAt, type Ask } from './socket.js';
import { Worker } from './worker.js';

const RELOADED_POLL: Millis = 20;

export class Master {
  readonly #clock: Clock;
  #socket: FoundSocket;
  /** By pid. */
  #workers = new Map<number, Worker>();
  /** Identifies the socket file through which the workers were found. */
  #identity = '';
  #newest: number | undefined;

  constructor(socket: FoundSocket, clock: Clock) {
    this.#socket = socket;
    this.#clock = clock;
  }

  get workers(): Worker[] {
    return [...this.#workers.values()];
  }
  /** The worker that accepts new connections. Undefined if the master does not respond, or was told to stop. */
  get serving(): Worker | undefined {
    return this.#newest === undefined || this.#socket.isRetired ? undefined : this.#workers.get(this.#newest);
  }

  /**
   * Updates the list of workers. If the master merely does not respond, its workers may still serve, so they stay in
   * the list.
   */
  async look(socket: FoundSocket): Promise<void> {
    this.#socket = socket;
    try {
      const pids = readWorkers(await this.#ask('show proc'));
      // The workers of a restarted container have the same pids as the previous workers.
      const known = socket.identity === this.#identity ? this.#workers : undefined;
      const workers = new Map<number, Worker>();
      for (const pid of pids) {
        const worker = known?.get(pid) ?? (await this.#read(pid));
        if (worker) workers.set(pid, worker);
      }
      // Assigned together, so that no concurrent reader sees a partial list and takes a worker for gone.
      this.#workers = workers;
      this.#identity = socket.identity;
      this.#newest = pids[0];
    } catch (error) {
      this.#newest = undefined;
      if (hasCode(error, 'PROXY_GONE')) this.#workers.clear();
      else throw error;
    }
  }

  /**
   * Starts a new worker with the current configuration files. Throws PROXY_REFUSED if the previous worker keeps
   * serving.
   */
  async reload(signal: AbortSignal): Promise<void> {
    const deadline = this.#clock.monotonic() + limits.proxy_start_ms;
    // HAProxy 2.6 does not respond to this command, and refuses connections until it has loaded the files.
    const said = await this.#ask('reload').catch(() => '');
    for (;;) {
      const [newest] = readWorkers(await this.#ask('show proc').catch(() => ''));
      if (newest !== undefined && newest !== this.#newest) return;
      if (newest !== undefined || this.#clock.monotonic() >= deadline)
        throw swarmError('PROXY_REFUSED', { detail: readFailure(said) ?? 'the log of its container says why' });
      await sleep(this.#clock, RELOADED_POLL, signal);
    }
  }

  /**
   * Returns undefined if the worker does not respond. An old worker may exit at any moment, which must not hide the
   * other workers.
   */
  async #read(pid: number): Promise<Worker | undefined> {
    try {
      return await Worker.read(this.#ask, pid, this.#clock);
    } catch (error) {
      if (hasCode(error, 'PROXY_SILENT')) return undefined;
      throw error;
    }
  }

  readonly #ask: Ask = (line) => askAt(this.#socket.path, this.#clock)(line);
}
