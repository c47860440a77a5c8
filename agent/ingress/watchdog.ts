/**
 * Detects HAProxy containers in which a process does not respond. The watchdog uses its own connections, since the
 * worker controller's loop would itself be blocked by such a process.
 */
import { BackgroundWorker, type NextRun } from '../../lib/background-worker.js';
import type { Clock, Millis } from '../../lib/clock.js';
import { hasCode } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { readWorkers } from './answers.js';
import type { FoundSocket, ProxyFolder } from './folder.js';
import { askAt } from './socket.js';

const ASK_EVERY: Millis = 2_000;
/** Misses are counted, not timed, so that a pause of this process or of the whole host is not mistaken for a hang. */
const MISSES = Math.ceil(limits.proxy_hang_ms / ASK_EVERY);

export interface WatchdogOptions {
  folder: Pick<ProxyFolder, 'sockets'>;
  /** Whether HAProxy is expected not to respond, as during a reload. */
  isExcused: () => boolean;
  /** Called with the container's sequence number, repeatedly while the container hangs. */
  onHang: (number: number) => void;
  clock: Clock;
  signal: AbortSignal;
}

export class Watchdog {
  readonly #options: WatchdogOptions;
  readonly #rounds: BackgroundWorker;
  /** Consecutive missed probes, by the container's sequence number. */
  #misses = new Map<number, number>();

  constructor(options: WatchdogOptions) {
    this.#options = options;
    this.#rounds = new BackgroundWorker({
      clock: options.clock,
      signal: options.signal,
      run: () => this.#round(),
    }).start('idle');
  }

  /** Starts probing, unless it already does. Probing continues until the last container is gone. */
  watch(): void {
    if (this.#misses.size === 0) this.#rounds.wake();
  }

  async #round(): Promise<NextRun> {
    const { folder, isExcused, onHang, clock } = this.#options;
    const began = clock.monotonic();
    const sockets = await folder.sockets().catch(() => []); // the folder is being removed
    const asked = sockets.map(async (socket): Promise<[number, number]> => {
      const isWell = isExcused() || !(await this.#isSilent(socket));
      return [socket.number, isWell ? 0 : (this.#misses.get(socket.number) ?? 0) + 1];
    });
    this.#misses = new Map(await Promise.all(asked));
    for (const [number, misses] of this.#misses) {
      if (misses < MISSES) continue;
      this.#misses.set(number, 0); // its successor may get the same number
      onHang(number);
    }
    return sockets.length === 0 ? 'idle' : Math.max(0, began + ASK_EVERY - clock.monotonic());
  }

  /** A process that has exited does not count: the engine restarts its container. */
  async #isSilent({ path }: FoundSocket): Promise<boolean> {
    const ask = askAt(path, this.#options.clock, ASK_EVERY);
    try {
      for (const pid of readWorkers(await ask('show proc'))) await ask(`@!${pid} show version`);
      return false;
    } catch (error) {
      return hasCode(error, 'PROXY_SILENT');
    }
  }
}
