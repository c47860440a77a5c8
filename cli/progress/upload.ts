/**
 * Shows the progress of an upload: on a terminal in one line that is redrawn, and otherwise in a new line every few
 * seconds.
 */
import { SECOND, type Cancel, type Millis } from '../../lib/clock.js';
import { formatBytes, formatWait } from '../../lib/format.js';
import type { Io } from '../app.js';

const REDRAW_INTERVAL: Millis = 500;
const PRINT_INTERVAL: Millis = 5 * SECOND;
const CLEAR_LINE = '\r\x1b[K';

export type UploadIo = Pick<Io, 'err' | 'terminalSize' | 'clock'>;

export interface UploadDescription {
  /** What is being sent, such as "2 layers". */
  subject: string;
  /** Size in bytes before compression. The compressed size is known only at the end. */
  size: number;
  quiet: boolean;
}

const formatSize = (bytes: number): string =>
  formatBytes(bytes, { round: (value, unit) => value.toFixed(value < 100 && unit !== 'B' ? 1 : 0) });

export class UploadProgress {
  readonly #io: UploadIo;
  readonly #upload: UploadDescription;
  readonly #startedAt: Millis;
  #sentBytes = 0;
  #doneBytes = 0;
  #cancel: Cancel | undefined;

  /** Starts the clock, so construct this when the upload begins. */
  constructor(io: UploadIo, upload: UploadDescription) {
    this.#io = io;
    this.#upload = upload;
    this.#startedAt = io.clock.monotonic();
    if (!upload.quiet) this.#scheduleUpdate();
  }

  /** Records that `bytes` were sent, which correspond to `uncompressedBytes` of the total size. */
  count(bytes: number, uncompressedBytes = bytes): void {
    this.#sentBytes += bytes;
    this.#doneBytes += uncompressedBytes;
  }

  /** Stops the updates and clears the line. Returns a summary of what was sent. */
  end(): string {
    this.#cancel?.();
    if (this.#cancel && this.#io.terminalSize) this.#io.err(CLEAR_LINE);
    return `${this.#upload.subject}: ${formatSize(this.#sentBytes)} in ${formatWait(Math.max(this.#elapsed, 1))}`;
  }

  get #elapsed(): Millis {
    return this.#io.clock.monotonic() - this.#startedAt;
  }

  #scheduleUpdate(): void {
    const { clock, terminalSize } = this.#io;
    this.#cancel = clock.after(terminalSize ? REDRAW_INTERVAL : PRINT_INTERVAL, () => {
      const line = `Sending ${this.#upload.subject}: ${this.#describeProgress()}`;
      // Truncate, because a wrapped line could not be cleared.
      this.#io.err(terminalSize ? CLEAR_LINE + line.slice(0, terminalSize().columns - 1) : `${line}\n`);
      this.#scheduleUpdate();
    });
  }

  #describeProgress(): string {
    const remainingRatio = (this.#upload.size - this.#doneBytes) / this.#doneBytes;
    if (this.#doneBytes === 0 || remainingRatio <= 0) return `${formatSize(this.#sentBytes)}, waiting for the answer`;
    const speed = `${formatSize((this.#sentBytes * SECOND) / this.#elapsed)}/s`;
    return `${formatSize(this.#sentBytes)} of about ${formatSize(this.#sentBytes * (1 + remainingRatio))}, ${speed}, ${formatWait(this.#elapsed * remainingRatio)} left`;
  }
}
