import type { Cancel, Millis } from '../../lib/clock.js';
import type { Io } from '../app.js';
import { formatDockerBytes } from '../../lib/human.js';

const REFRESH_INTERVAL: Millis = 500;
const CLEAR_LINE = '\r\x1b[K';

/** Shows on a terminal how much has been copied so far. */
export class CopyProgress {
  readonly #io: Pick<Io, 'err' | 'clock'>;
  readonly #isShown: boolean;
  #cancel: Cancel | undefined;
  #startedAt: Millis = 0;

  constructor(io: Pick<Io, 'err' | 'terminalSize' | 'clock'>, { quiet }: { quiet: boolean }) {
    this.#io = io;
    this.#isShown = !quiet && io.terminalSize !== undefined;
  }

  /** Shows the progress of a copy that begins now. */
  start(getCopiedBytes: () => number): void {
    if (!this.#isShown) return;
    this.#cancel?.();
    this.#startedAt = this.#io.clock.monotonic();
    this.#scheduleRefresh(getCopiedBytes);
  }
  #scheduleRefresh(getCopiedBytes: () => number): void {
    const { clock, err } = this.#io;
    this.#cancel = clock.after(REFRESH_INTERVAL, () => {
      const copiedBytes = getCopiedBytes();
      const perSecond = (copiedBytes * 1000) / (clock.monotonic() - this.#startedAt);
      err(`${CLEAR_LINE}Copying: ${formatDockerBytes(copiedBytes)} (${formatDockerBytes(perSecond)}/s)`);
      this.#scheduleRefresh(getCopiedBytes);
    });
  }
  /** Shows a text instead of the progress. */
  showText(text: string): void {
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
