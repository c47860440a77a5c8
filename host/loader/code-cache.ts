/**
 * Caches on disk the code that V8 has compiled for a program. An entry is executable code, so it is trusted only if it
 * and its folders belong to the user or to root, and nobody else can write them. V8 may crash on damaged data, so each
 * entry has a checksum. README.md has the details.
 */
import {
  chmodSync,
  closeSync,
  constants,
  fchmodSync,
  fstatSync,
  lstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  readSync,
  rmSync,
  statSync,
  writevSync,
  type Stats,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { crc32 } from 'node:zlib';

/** An entry is a checksum, followed by V8's data. */
const CHECKSUM_BYTES = 4;
/**
 * How many caches are kept for one program, one for each variant of the runtime, such as a version of Node.js. A user
 * may alternate between a few versions of Node.js.
 */
const VARIANTS_MAX = 3;
/** Over ten times the largest entry. */
const ENTRY_BYTES_MAX = 32 * 1024 * 1024;
const ROOT_USER = 0;

/** A program also runs without its cache, so a full or read-only disk is no error. */
function ignoreErrors<Result>(call: () => Result): Result | undefined {
  try {
    return call();
  } catch {
    return undefined;
  }
}
const tryLstat = (path: string): Stats | undefined => ignoreErrors(() => lstatSync(path));
const computeChecksum = (sourceChecksum: number, code: Buffer): number => crc32(code, sourceChecksum);

export class CodeCache {
  readonly #cacheRoot: string;
  readonly #program: string;
  readonly #folder: string;
  readonly #user = process.geteuid?.();
  readonly #isReadable: boolean;

  /**
   * `cacheRoot` is the folder with the caches of all programs. `variant` describes everything besides the source that
   * compiled code depends on.
   */
  constructor(cacheRoot: string, program: string, variant: string) {
    this.#cacheRoot = cacheRoot;
    this.#program = program;
    this.#folder = join(cacheRoot, `${program}-${crc32(variant).toString(16)}`);
    this.#isReadable = [cacheRoot, this.#folder].every((folder) => this.#isTrustedFolder(folder));
  }

  /** Returns undefined unless the entry is intact, and was made from a source with this CRC-32. */
  read(name: string, sourceChecksum: number): Buffer | undefined {
    const entry = this.#isReadable ? ignoreErrors(() => this.#readTrusted(`${this.#folder}/${name}`)) : undefined;
    if (!entry || entry.length <= CHECKSUM_BYTES) return undefined;
    const code = entry.subarray(CHECKSUM_BYTES);
    return entry.readUInt32BE() === computeChecksum(sourceChecksum, code) ? code : undefined;
  }

  /** Creates the folders. Returns whether this process may `write`. */
  prepare(): boolean {
    // Only the owner of the installation writes the cache. If root wrote there, the owner could not remove root's
    // files.
    if (ignoreErrors(() => statSync(dirname(this.#cacheRoot)).uid === this.#user) !== true) return false;
    if (![this.#cacheRoot, this.#folder].every((folder) => this.#ensureFolder(folder))) return false;
    ignoreErrors(() => this.#removeOldVariants());
    return true;
  }

  /** Needs neither a lock nor a temporary file: each file has one writer, and readers reject an incomplete entry. */
  write(name: string, sourceChecksum: number, serialize: () => Buffer): void {
    const path = join(this.#folder, name);
    ignoreErrors(() => {
      rmSync(path, { force: true, recursive: true });
      withFile(openSync(path, 'wx', 0o600), (fd) => {
        const [checksum, code] = [Buffer.alloc(CHECKSUM_BYTES), serialize()];
        checksum.writeUInt32BE(computeChecksum(sourceChecksum, code));
        writevSync(fd, [checksum, code]);
        fchmodSync(fd, 0o644);
      });
    });
  }

  #isTrusted({ uid, mode }: Stats): boolean {
    return (uid === this.#user || uid === ROOT_USER) && (mode & (constants.S_IWGRP | constants.S_IWOTH)) === 0;
  }

  #isTrustedFolder(path: string): boolean {
    const stats = tryLstat(path);
    return stats !== undefined && stats.isDirectory() && this.#isTrusted(stats);
  }

  #readTrusted(path: string): Buffer | undefined {
    return withFile(openSync(path, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK), (fd) => {
      const stats = fstatSync(fd);
      if (!stats.isFile() || !this.#isTrusted(stats) || stats.size > ENTRY_BYTES_MAX) return undefined;
      const entry = Buffer.allocUnsafeSlow(stats.size);
      return entry.subarray(0, readSync(fd, entry, 0, entry.length, 0));
    });
  }

  #ensureFolder(path: string): boolean {
    ignoreErrors(() => {
      mkdirSync(path, 0o700);
      chmodSync(path, 0o755); // whatever the umask is, all users may read what root has compiled
    });
    return this.#isTrustedFolder(path);
  }

  #removeOldVariants(): void {
    const others = readdirSync(this.#cacheRoot)
      .filter((name) => name.startsWith(`${this.#program}-`))
      .map((name) => join(this.#cacheRoot, name))
      .filter((folder) => folder !== this.#folder)
      .sort((a, b) => lstatSync(b).mtimeMs - lstatSync(a).mtimeMs);
    for (const folder of others.slice(VARIANTS_MAX - 1)) rmSync(folder, { recursive: true, force: true });
  }
}

function withFile<Result>(fd: number, use: (fd: number) => Result): Result {
  try {
    return use(fd);
  } finally {
    closeSync(fd);
  }
}
