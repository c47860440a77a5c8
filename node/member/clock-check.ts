/**
 * While this node has no session, compares its clock with the managers'. So `swarm status` can name a wrong clock on
 * both sides, although TLS refuses every other call.
 */
import { sleep, type Clock, type Millis } from '../../lib/clock.js';
import type { SwarmError } from '../../lib/errors.js';
import type { LiveIdentity } from '../../proto/rpc/identity.js';
import { compareClocks } from '../identity/compare-clocks.js';
import type { Part } from '../parts.js';

const EVERY: Millis = 15_000;
/** The cause is another one. Managers in trouble do not need the handshakes of all nodes. */
const AFTER_SAME: Millis = 60_000;

interface Options {
  identity: LiveIdentity;
  managers: () => readonly string[];
  hasSession: () => boolean;
  clock: Clock;
}

export class ClockCheck implements Part {
  readonly #options: Options;
  readonly #stopping = new AbortController();
  #running: Promise<void> | undefined;
  #error: SwarmError | undefined;

  constructor(options: Options) {
    this.#options = options;
  }
  get error(): SwarmError | undefined {
    return this.#options.hasSession() ? undefined : this.#error;
  }
  start(): void {
    const { signal } = this.#stopping;
    this.#running = this.#run(signal).catch((error: unknown) => {
      if (!signal.aborted) throw error;
    });
  }
  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#running;
  }

  async #run(signal: AbortSignal): Promise<void> {
    const { identity, managers, hasSession, clock } = this.#options;
    for (let wait = EVERY / 3; ;) {
      await sleep(clock, wait, signal);
      const addrs = hasSession() ? [] : managers();
      const results = await Promise.all(addrs.map((addr) => compareClocks({ addr, shows: identity }, clock, signal)));
      this.#error = results.find((result) => typeof result !== 'string');
      wait = !this.#error && results.includes('same') ? AFTER_SAME : EVERY;
    }
  }
}
