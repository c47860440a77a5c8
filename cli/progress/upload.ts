/**
 * Shows the progress of an upload: on a terminal in one line that is redrawn, and otherwise in a new line every few
 * seconds.
 */
import { SECOND, type Cancel, type Millis } from '../../lib/clock.js';
import { formatBytes, formatWait } from '../../lib/format.js';
import type { Io } from '../app.js';

const REDRAWN_EVERY: Millis = 500;
const PRINTED_EVERY: Millis = 5 * SECOND;
const CLEAR_LINE = '\r\x1b[K';

export type UploadIo = Pick<Io, 'err' | 'terminalSize' | 'clock'>;

export interface Upload {
  /** What is being sent, such as "2 layers". */
  what: string;
  /** Size in bytes before compression. The compressed size is known only at the end. */
  size: number;
  quiet: boolean;
}

const size = (bytes: number): string =>
  formatBytes(bytes, { round: (value, unit) => value.toFixed(value < 100 && unit !== 'B' ? 1 : 0) });

export class UploadProgress {
  readonly #io: UploadIo;
  readonly #upload: Upload;
  readonly #begun: Millis;
  #sent = 0;
  #done = 0;
  #cancel: Cancel | undefined;

  /** Starts the clock, so construct this when the upload begins. */
  constructor(io: UploadIo, upload: Upload) {
    this.#io = io;
    this.#upload = upload;
    this.#begun = io.clock.monotonic();
    if (!upload.quiet) this.#showLater();
  }

  /** Records that `bytes` were sent, which correspond to `uncompressedBytes` of the total size. */
  count(bytes: number, share = bytes): void {
    this.#sent += bytes;
    this.#done += share;
  }

  /** Stops the updates and clears the line. Returns a summary of what was sent. */
  end(): string {
    this.#cancel?.();
    if (this.#cancel && this.#io.terminalSize) this.#io.err(CLEAR_LINE);
    return `${this.#upload.what}: ${size(this.#sent)} in ${formatWait(Math.max(this.#elapsed, 1))}`;
  }

  get #elapsed(): Millis {
    return this.#io.clock.monotonic() - this.#begun;
  }

  #showLater(): void {
    const { clock, terminalSize } = this.#io;
    this.#cancel = clock.after(terminalSize ? REDRAWN_EVERY : PRINTED_EVERY, () => {
      const line = `Sending ${this.#upload.what}: ${this.#standing()}`;
      // Truncate, because a wrapped line could not be cleared.
      this.#io.err(terminalSize ? CLEAR_LINE + line.slice(0, terminalSize().columns - 1) : `${line}\n`);
      this.#showLater();
    });
  }

  #standing(): string {
    const left = (this.#upload.size - this.#done) / this.#done;
    if (this.#done === 0 || left <= 0) return `${size(this.#sent)}, waiting for the answer`;
    const speed = `${size((this.#sent * SECOND) / this.#elapsed)}/s`;
    return `${size(this.#sent)} of about ${size(this.#sent * (1 + left))}, ${speed}, ${formatWait(this.#elapsed * left)} left`;
  }
}
