/** The time and the chance of one seed. It ends at the first rule that is broken. */
import type { Millis } from '../../lib/clock.js';
import { Violation } from '../context.js';
import { Dice } from '../dice.js';
import { ClusterClock } from './clock.js';
import type { Cluster } from './cluster.js';
import type { Surroundings } from './surroundings.js';

const BURST_MAX = 2_000;

export class Run {
  readonly around: Surroundings;
  readonly #clock = new ClusterClock();
  #burst = { at: 0, commits: 0 };
  #broken: Violation | undefined;

  constructor(seed: number, trace: ((line: string) => void) | undefined) {
    this.around = {
      clock: this.#clock,
      dice: new Dice(seed),
      trace: (line) => trace?.(`${this.now.toFixed(0).padStart(7)} ${line}`),
      showsLogs: trace !== undefined,
      onFatal: (where, error) => void (this.#broken ??= violationOf(where, error)),
    };
  }
  get now(): Millis {
    return this.#clock.monotonic();
  }

  /** Throws the Violation. */
  async advance(ms: Millis): Promise<void> {
    await this.#clock.advance(ms, () => !this.#broken);
    if (this.#broken) throw this.#broken;
  }
  /** Runs a check inside the product, which must not see its failure. */
  judge(check: () => void): void {
    try {
      check();
    } catch (error) {
      this.around.onFatal('a rule', error);
    }
  }
  /** A loop that writes without end would keep the virtual time from passing. Only a crash of the managers ends it. */
  countCommit({ hosts }: Cluster): void {
    const at = this.now;
    this.#burst = { at, commits: at === this.#burst.at ? this.#burst.commits + 1 : 1 };
    if (this.#burst.commits !== BURST_MAX) return;
    for (const host of hosts) host.kill();
    throw new Violation('no endless writes', `${BURST_MAX} commits at one moment`);
  }
}

export function violationOf(where: string, error: unknown): Violation {
  if (error instanceof Violation) return error;
  return new Violation('no surprises', `${where}: ${String(error instanceof Error ? error.stack : error)}`);
}
