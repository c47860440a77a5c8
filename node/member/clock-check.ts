/**
 * While this node's agent is not connected to a manager, compares this host's clock with the managers' clocks. With a
 * wrong clock, certificates look expired or not yet valid, so TLS rejects all calls except this comparison. With this
 * check, `swarm status` can name the cause, both here and on the managers.
 */
import { BackgroundWorker, type NextRun } from '../../lib/background-worker.js';
import type { Clock, Millis } from '../../lib/clock.js';
import type { SwarmError } from '../../lib/errors.js';
import type { LiveIdentity } from '../../proto/rpc/identity.js';
import { compareClocks } from '../identity/compare-clocks.js';
import type { LifecyclePart } from '../parts.js';

const CHECK_INTERVAL: Millis = 15_000;
/**
 * If the clocks agree, the lost connection has another cause. The check then runs less often, to spare struggling
 * managers the TLS handshakes of all nodes.
 */
const INTERVAL_IF_CLOCKS_AGREE: Millis = 60_000;

interface ClockCheckOptions {
  identity: LiveIdentity;
  managers: () => readonly string[];
  hasSession: () => boolean;
  clock: Clock;
}

export class ClockSkewChecker implements LifecyclePart {
  readonly #options: ClockCheckOptions;
  readonly #worker: BackgroundWorker;
  #error: SwarmError | undefined;

  constructor(options: ClockCheckOptions) {
    this.#options = options;
    this.#worker = new BackgroundWorker({ clock: options.clock, run: (signal) => this.#run(signal) });
  }
  get error(): SwarmError | undefined {
    return this.#options.hasSession() ? undefined : this.#error;
  }
  start(): void {
    this.#worker.start(CHECK_INTERVAL / 3);
  }
  stop(): Promise<void> {
    return this.#worker.stop();
  }

  /**
   * Runs one check, and returns the delay until the next, or 'idle' for no further check. `compareClocks` presents this
   * node's certificate (`shows`), and returns an error if the clocks differ, or else a string: 'same' if they agree.
   */
  async #run(signal: AbortSignal): Promise<NextRun> {
    const { identity, managers, hasSession, clock } = this.#options;
    const addrs = hasSession() ? [] : managers();
    try {
      const results = await Promise.all(addrs.map((addr) => compareClocks({ addr, shows: identity }, clock, signal)));
      this.#error = results.find((result) => typeof result !== 'string');
      return !this.#error && results.includes('same') ? INTERVAL_IF_CLOCKS_AGREE : CHECK_INTERVAL;
    } catch (error) {
      if (!signal.aborted) throw error;
      return 'idle';
    }
  }
}
