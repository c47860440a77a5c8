/** Watches the file behind an engine's stream, for what the stream does not tell. */

/** Both return undefined for a file that cannot be read. */
export interface HostFiles {
  sizeOf: (path: string) => number | undefined;
  /** Returns the number of its inode and its first bytes, which tell it from its successors. */
  startOf: (path: string) => string | undefined;
}

/** Rotated files that are looked for. A log of ours has four. */
const PARTS_MAX = 20;

export class LogFile {
  readonly #host: HostFiles;
  readonly #path: string;
  #size: number | undefined;
  /** When the stream was opened. */
  #start: string | undefined;
  /** The oldest of the rotated files at that time. */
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
  /** Whether somebody has emptied the rotated files since the stream was opened. It then skips them without a sign. */
  hasLostParts(): boolean {
    return this.#oldest !== undefined && !this.#host.sizeOf(this.#oldest);
  }
  /** Whether it was certainly neither rotated nor truncated since the stream was opened. */
  isSame(): boolean {
    return this.#start !== undefined && this.#host.startOf(this.#path)?.startsWith(this.#start) === true;
  }
  /** Whether it begins with zeros: the engine may write on at its old place after a truncation, and cannot read them. */
  hasHole(): boolean {
    const start = this.#host.startOf(this.#path) ?? '';
    return start[start.indexOf(' ') + 1] === '\0';
  }
  /** Since the last call. */
  hasChanged(): boolean {
    const size = this.#host.sizeOf(this.#path);
    this.#changed = { now: size !== this.#size, before: this.#changed.now };
    this.#size = size;
    return this.#changed.now;
  }
  /**
   * Whether it may have lines that the stream lacks, if that was silent between the last two calls of `hasChanged`. It may
   * also have been truncated just before, between the last line that arrived and the first of these calls.
   */
  isAhead(): boolean {
    return this.#changed.now || (this.#changed.before && !this.isSame());
  }
}
