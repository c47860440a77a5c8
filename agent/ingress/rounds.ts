import type { Cancel, Clock, Millis } from '../../lib/clock.js';
import { SingleFlight } from '../../lib/single-flight.js';

/** Runs work one round at a time: when it is asked to, and after the pause that the last round has returned. */
export class Rounds {
  readonly #flight: SingleFlight<void>;
  #cancel: Cancel = () => undefined;

  /** `round` must not reject. It returns undefined if no further round is due. */
  constructor(round: () => Promise<Millis | undefined>, clock: Clock, stop: AbortSignal) {
    stop.addEventListener('abort', () => this.#cancel());
    this.#flight = new SingleFlight(async () => {
      this.#cancel();
      const pause = stop.aborted ? undefined : await round();
      if (pause !== undefined && !stop.aborted) this.#cancel = clock.after(pause, () => void this.ask());
    });
  }

  /** Resolves at the end of a round that has not started yet. */
  ask(): Promise<void> {
    return this.#flight.ask();
  }
  settled(): Promise<void> {
    return this.#flight.settled();
  }
}
