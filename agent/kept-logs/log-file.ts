/**
 * Watches a container's log file, to detect the rotations and truncations that the engine's log stream does not report.
 */

/** Both functions return undefined for a file that cannot be read. */
export interface LogFileProbe {
  getSize: (path: string) => number | undefined;
  /**
   * Returns the file's inode number, a space, and its first bytes. That distinguishes the file from those that replace
   * it.
   */
  readFingerprint: (path: string) => string | undefined;
}

/** How many rotated files are looked for. The logs of our containers have four. */
const ROTATED_FILES_MAX = 20;

export class LogFileWatcher {
  readonly #probe: LogFileProbe;
  readonly #path: string;
  #size: number | undefined;
  /** The file's fingerprint when the stream was opened. */
  #fingerprint: string | undefined;
  /** The oldest rotated file when the stream was opened. Undefined if there was none. */
  #oldestRotatedFile: string | undefined;
  /** The results of the last call of `hasChanged` (`now`), and of the call before it (`before`). */
  #sizeChanges = { now: false, before: false };

  constructor(probe: LogFileProbe, path: string) {
    this.#probe = probe;
    this.#path = path;
    this.#size = probe.getSize(path);
  }

  get isReadable(): boolean {
    return this.#size !== undefined;
  }
  handleStreamOpened(): void {
    this.#fingerprint = this.#probe.readFingerprint(this.#path);
    this.#oldestRotatedFile = undefined;
    for (let number = 1; number <= ROTATED_FILES_MAX; number++) {
      const rotatedFile = [`${this.#path}.${number}`, `${this.#path}.${number}.gz`].find((path) =>
        this.#probe.getSize(path),
      );
      if (rotatedFile === undefined) break;
      this.#oldestRotatedFile = rotatedFile;
    }
  }
  /**
   * Whether somebody has emptied the rotated files since the stream was opened. The stream then skips them silently.
   */
  hasLostRotatedFiles(): boolean {
    return this.#oldestRotatedFile !== undefined && !this.#probe.getSize(this.#oldestRotatedFile);
  }
  /** Whether the file was certainly neither rotated nor truncated since the stream was opened. */
  isSameFile(): boolean {
    return (
      this.#fingerprint !== undefined && this.#probe.readFingerprint(this.#path)?.startsWith(this.#fingerprint) === true
    );
  }
  /**
   * Whether the file begins with zeros. After a truncation, the engine may continue to write at its old offset, and
   * cannot read the zeros before it.
   */
  hasHole(): boolean {
    const fingerprint = this.#probe.readFingerprint(this.#path) ?? '';
    return fingerprint[fingerprint.indexOf(' ') + 1] === '\0';
  }
  /** Whether the file's size has changed since the last call. */
  hasChanged(): boolean {
    const size = this.#probe.getSize(this.#path);
    this.#sizeChanges = { now: size !== this.#size, before: this.#sizeChanges.now };
    this.#size = size;
    return this.#sizeChanges.now;
  }
  /**
   * Whether the file may have lines that the stream has not delivered. Call it only if the stream delivered nothing
   * between the last two calls of `hasChanged`.
   *
   * If the size changed between those calls, something was written and not delivered. If it changed in the interval
   * before them, the stream may have delivered a line and then lost its place through a truncation, so the fingerprint
   * decides.
   */
  mayHaveUnreadLines(): boolean {
    return this.#sizeChanges.now || (this.#sizeChanges.before && !this.isSameFile());
  }
}
