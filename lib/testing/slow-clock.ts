import { SimClock, type Millis } from '../clock.js';
import { SLICE_MS } from '../slices.js';

/** For tests: a machine so slow that a slice holds only `steps` steps. Each reading of the clock takes time. */
export class SlowClock extends SimClock {
  readonly #reading: Millis;
  #readings = 0;

  constructor(steps = 1) {
    super();
    this.#reading = SLICE_MS / (steps - 0.5); // so that rounding cannot matter
  }
  override monotonic(): Millis {
    return super.monotonic() + this.#reading * this.#readings++;
  }
}
