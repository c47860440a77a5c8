/** The times within one step, and its waits. */
import { pause } from '../../e2e/lab/run.js';
import type { Millis } from '../../lib/clock.js';

const LOOK_EVERY: Millis = 100;
const TELL_EVERY: Millis = 10_000;

/** A moment of a step. */
export interface Mark {
  what: string;
  after: Millis;
  aim: Millis | undefined;
}

export class Stopwatch {
  readonly marks: Mark[] = [];
  readonly #began = performance.now();
  readonly #signal: AbortSignal;
  /** What each present wait lacks. */
  readonly #lacks = new Map<symbol, string>();

  /** `signal` ends the waits. Until then, it prints from time to time what they lack. */
  constructor(signal: AbortSignal) {
    this.#signal = signal;
    const tell = (): void => {
      if (this.#lacks.size > 0) console.error(`    … ${Math.round(this.elapsed / 1000)} s: ${this.lacking}`);
    };
    const telling = setInterval(tell, TELL_EVERY);
    signal.addEventListener('abort', () => clearInterval(telling));
  }

  get elapsed(): Millis {
    return performance.now() - this.#began;
  }
  get lacking(): string {
    return [...this.#lacks.values()].join('; ');
  }

  mark(what: string, aim?: Millis): void {
    this.#signal.throwIfAborted();
    this.marks.push({ what, after: this.elapsed, aim });
  }

  /** Waits until `look` returns no words for what is lacking. */
  async until(look: () => Promise<string[]> | string[], everyMs = LOOK_EVERY): Promise<void> {
    const wait = Symbol();
    for (let lacks = await look(); lacks.length > 0; lacks = await look()) {
      this.#lacks.set(wait, lacks.join(', '));
      await pause(everyMs);
      this.#signal.throwIfAborted();
    }
    this.#lacks.delete(wait);
  }
}
