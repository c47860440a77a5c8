/**
 * A client of HAProxy's master process in one container. The master starts the worker processes, and forwards commands
 * to each of them, including old workers that are still draining. The error PROXY_GONE means that nobody listens on the
 * socket, and PROXY_SILENT that a response was late or incomplete.
 */
import { sleep, type Clock, type Millis } from '../../lib/clock.js';
import { hasCode, ignoreCodes, swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { parseStartFailure, parseWorkerPids } from './command-output.js';
import type { MasterSocketFile } from './folder.js';
import { createCommandSender, type SendCommand } from './socket.js';
import { HaproxyWorker } from './worker.js';

const RELOAD_POLL_INTERVAL: Millis = 20;

export class HaproxyMaster {
  readonly #clock: Clock;
  #socket: MasterSocketFile;
  /** By pid. */
  #workers = new Map<number, HaproxyWorker>();
  /** Identifies the socket file through which the workers were found. */
  #socketIdentity = '';
  #newestPid: number | undefined;

  constructor(socket: MasterSocketFile, clock: Clock) {
    this.#socket = socket;
    this.#clock = clock;
  }

  get workers(): HaproxyWorker[] {
    return [...this.#workers.values()];
  }
  /**
   * The worker that accepts new connections. Undefined if the master does not respond, or was told to stop
   * (`isRetired`).
   */
  get serving(): HaproxyWorker | undefined {
    return this.#newestPid === undefined || this.#socket.isRetired ? undefined : this.#workers.get(this.#newestPid);
  }

  /**
   * Updates the list of workers. If the master merely does not respond, its workers may still serve, so they stay in
   * the list.
   */
  async refresh(socket: MasterSocketFile): Promise<void> {
    this.#socket = socket;
    try {
      const pids = parseWorkerPids(await this.#send('show proc'));
      // A restarted container has a new socket file. Its workers have the same pids as the previous workers, so the
      // cached ones must not be reused.
      const knownWorkers = socket.identity === this.#socketIdentity ? this.#workers : undefined;
      const workers = new Map<number, HaproxyWorker>();
      for (const pid of pids) {
        const worker = knownWorkers?.get(pid) ?? (await this.#readWorker(pid));
        if (worker) workers.set(pid, worker);
      }
      // Assigned together, so that no concurrent reader sees a partial list and takes a worker for gone.
      this.#workers = workers;
      this.#socketIdentity = socket.identity;
      this.#newestPid = pids[0];
    } catch (error) {
      this.#newestPid = undefined;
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
    const output = await this.#send('reload').catch(() => '');
    for (;;) {
      const [newestPid] = parseWorkerPids(await this.#send('show proc').catch(() => ''));
      if (newestPid !== undefined && newestPid !== this.#newestPid) return;
      if (newestPid !== undefined || this.#clock.monotonic() >= deadline)
        throw swarmError('PROXY_REFUSED', { detail: parseStartFailure(output) ?? 'the log of its container says why' });
      await sleep(this.#clock, RELOAD_POLL_INTERVAL, signal);
    }
  }

  /**
   * Returns undefined if the worker does not respond. An old worker may exit at any moment, which must not hide the
   * other workers.
   */
  #readWorker(pid: number): Promise<HaproxyWorker | undefined> {
    return HaproxyWorker.read(this.#send, pid, this.#clock).catch(ignoreCodes('PROXY_SILENT'));
  }

  readonly #send: SendCommand = (line) => createCommandSender(this.#socket.path, this.#clock)(line);
}
