import type { Cancel, Millis } from '../../lib/clock.js';
import type { Io } from '../app.js';
import { bytesSize } from '../../lib/human.js';

const SHOWN_EVERY: Millis = 500;
const CLEAR_LINE = '\r\x1b[K';

/** Shows on a terminal how much has been copied so far. */
export class Copied {
  readonly #io: Pick<Io, 'err' | 'clock'>;
  readonly #isShown: boolean;
  #cancel: Cancel | undefined;
  #begun: Millis = 0;

  constructor(io: Pick<Io, 'err' | 'terminalSize' | 'clock'>, { quiet }: { quiet: boolean }) {
    this.#io = io;
    this.#isShown = !quiet && io.terminalSize !== undefined;
  }

  /** Shows the progress of a copy that begins now. */
  follow(bytes: () => number): void {
    if (!this.#isShown) return;
    this.#cancel?.();
    this.#begun = this.#io.clock.monotonic();
    this.#show(bytes);
  }
  #show(bytes: () => number): void {
    const { clock, err } = this.#io;
    this.#cancel = clock.after(SHOWN_EVERY, () => {
      const done = bytes();
      const perSecond = (done * 1000) / (clock.monotonic() - this.#begun);
      err(`${CLEAR_LINE}Copying: ${bytesSize(done)} (${bytesSize(perSecond)}/s)`);
      this.#show(bytes);
    });
  }
  /** Shows a text instead of the progress. */
  say(text: string): void {
    if (!this.#isShown) return;
    this.#cancel?.();
    this.#io.err(`${CLEAR_LINE}${text}`);
  }
  /** Clears the line. */
  end(): void {
    if (!this.#cancel) return;
    this.#cancel();
    this.#cancel = undefined;
    this.#io.err(CLEAR_LINE);
  }
}
