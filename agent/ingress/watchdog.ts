/**
 * Detects HAProxy containers in which a process does not respond. The watchdog uses its own connections, since the loop
 * that configures HAProxy would itself be blocked by such a process.
 */
import { BackgroundWorker, type NextRun } from '../../lib/background-worker.js';
import type { Clock, Millis } from '../../lib/clock.js';
import { hasCode } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { parseWorkerPids } from './command-output.js';
import type { MasterSocketFile, ProxyFolder } from './folder.js';
import { createCommandSender } from './socket.js';

const PROBE_INTERVAL: Millis = 2_000;
/** Misses are counted, not timed, so that a pause of this process or of the whole host is not mistaken for a hang. */
const MISS_LIMIT = Math.ceil(limits.proxy_hang_ms / PROBE_INTERVAL);

export interface ProxyWatchdogOptions {
  folder: Pick<ProxyFolder, 'listMasterSockets'>;
  /** Whether HAProxy is expected not to respond, as during a reload. */
  isSilenceExpected: () => boolean;
  /**
   * Called repeatedly while a container hangs. The argument is the sequence number that tells this node's HAProxy
   * containers apart.
   */
  onHang: (number: number) => void;
  clock: Clock;
  signal: AbortSignal;
}

export class ProxyWatchdog {
  readonly #options: ProxyWatchdogOptions;
  readonly #loop: BackgroundWorker;
  /** Consecutive missed probes, by the container's sequence number. */
  #misses = new Map<number, number>();

  constructor(options: ProxyWatchdogOptions) {
    this.#options = options;
    this.#loop = new BackgroundWorker({
      clock: options.clock,
      signal: options.signal,
      run: () => this.#probeAll(),
    }).start('idle');
  }

  /** Starts probing, unless it already does. Probing continues until the last container is gone. */
  start(): void {
    if (this.#misses.size === 0) this.#loop.wake();
  }

  async #probeAll(): Promise<NextRun> {
    const { folder, isSilenceExpected, onHang, clock } = this.#options;
    const startedAt = clock.monotonic();
    const sockets = await folder.listMasterSockets().catch(() => []); // the folder is being removed
    const probes = sockets.map(async (socket): Promise<[number, number]> => {
      const isHealthy = isSilenceExpected() || !(await this.#isUnresponsive(socket));
      return [socket.number, isHealthy ? 0 : (this.#misses.get(socket.number) ?? 0) + 1];
    });
    this.#misses = new Map(await Promise.all(probes));
    for (const [number, misses] of this.#misses) {
      if (misses < MISS_LIMIT) continue;
      this.#misses.set(number, 0); // its successor may get the same number
      onHang(number);
    }
    return sockets.length === 0 ? 'idle' : Math.max(0, startedAt + PROBE_INTERVAL - clock.monotonic());
  }

  /**
   * Whether the container's master process or one of its workers fails to respond in time (PROXY_SILENT). A process
   * that has exited does not count: the engine restarts its container.
   */
  async #isUnresponsive({ path }: MasterSocketFile): Promise<boolean> {
    const send = createCommandSender(path, this.#options.clock, PROBE_INTERVAL);
    try {
      for (const pid of parseWorkerPids(await send('show proc'))) await send(`@!${pid} show version`);
      return false;
    } catch (error) {
      return hasCode(error, 'PROXY_SILENT');
    }
  }
}
