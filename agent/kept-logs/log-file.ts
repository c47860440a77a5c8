/**
 * Watches a container's log file, to detect the rotations and truncations that the engine's log stream does not report.
 */

/** Both functions return undefined for a file that cannot be read. */
export interface HostFiles {
  sizeOf: (path: string) => number | undefined;
  /**
   * Returns the file's inode number, a space, and its first bytes. That distinguishes the file from those that replace
   * it.
   */
  startOf: (path: string) => string | undefined;
}

/** How many rotated files are looked for. The logs of our containers have four. */
const PARTS_MAX = 20;

export class LogFile {
  readonly #host: HostFiles;
  readonly #path: string;
  #size: number | undefined;
  /** The file's fingerprint when the stream was opened. */
  #start: string | undefined;
  /** The oldest rotated file when the stream was opened. */
  #oldest: string | undefined;
  #changed = { now: false, before: false };

  constructor(host: HostFiles, path: string) {
    this.#host = host;
    this.#path = path;
    this.#size = host.sizeOf(path);
  }

  get isReadable(): boolean {
    return this.#size !== undefined;
  }
  noteNewStream(): void {
    this.#start = this.#host.startOf(this.#path);
    this.#oldest = undefined;
    for (let number = 1; number <= PARTS_MAX; number++) {
      const part = [`${this.#path}.${number}`, `${this.#path}.${number}.gz`].find((path) => this.#host.sizeOf(path));
      if (part === undefined) break;
      this.#oldest = part;
    }
  }
  /**
   * Whether somebody has emptied the rotated files since the stream was opened. The stream then skips them silently.
   */
  hasLostParts(): boolean {
    return this.#oldest !== undefined && !this.#host.sizeOf(this.#oldest);
  }
  /** Whether the file was certainly neither rotated nor truncated since the stream was opened. */
  isSame(): boolean {
    return this.#start !== undefined && this.#host.startOf(this.#path)?.startsWith(this.#start) === true;
  }
  /**
   * Whether the file begins with zeros. After a truncation, the engine may continue to write at its old offset, and
   * cannot read the zeros before it.
   */
  hasHole(): boolean {
    const start = this.#host.startOf(this.#path) ?? '';
    return start[start.indexOf(' ') + 1] === '\0';
  }
  /** Whether the file's size has changed since the last call. */
  hasChanged(): boolean {
    const size = this.#host.sizeOf(this.#path);
    this.#changed = { now: size !== this.#size, before: this.#changed.now };
    this.#size = size;
    return this.#changed.now;
  }
  /**
   * Whether the file may have lines that the stream has not delivered, given that the stream was silent between the
   * last two calls of `hasChanged`. The file may also have been truncated just before: after the last line arrived, and
   * before the first of these calls.
   */
  isAhead(): boolean {
    return this.#changed.now || (this.#changed.before && !this.isSame());
  }
}
