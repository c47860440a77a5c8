/**
 * The virtual file system that an uploaded stack is read from. A path is only a key into the upload, so it can never
 * reach the server's disk.
 */
import { normalize, relative, resolve } from 'node:path';
import { decodeText } from '../../../lib/decode-text.js';
import { swarmError } from '../../../lib/errors.js';
import type { Checked, Upload } from '../../protocol/deploy.js';

/**
 * The stack file loader makes paths absolute. The virtual working folder is nested this deep so that "../file" and
 * "/file" resolve to different paths.
 */
const DEPTH = 16;
const LEVEL = '.upload';
const FOLDER = `/${LEVEL}`.repeat(DEPTH);
/** Matches the prefix of a path in or above the virtual folder, as it appears in the loader's messages. */
const QUOTED = /\/?((?:\.upload\/)+)/g;

export class UploadedFiles {
  readonly #files: ReadonlyMap<string, { path: string; bytes: Uint8Array }>;
  readonly #used = new Set<string>();
  /** The missing files that were looked up: whether each is required, by path. */
  readonly #wanted = new Map<string, boolean>();

  constructor(files: Upload['files']) {
    this.#files = new Map(files.map(({ path, data }) => [located(path), { path, bytes: Buffer.from(data, 'base64') }]));
  }

  get report(): Pick<Checked, 'used' | 'wanted'> {
    return { used: [...this.#used], wanted: [...this.#wanted].map(([path, isRequired]) => ({ path, isRequired })) };
  }

  has(path: string): boolean {
    const isThere = this.#files.has(located(path));
    if (!isThere && !this.#wanted.has(named(path))) this.#wanted.set(named(path), false);
    return isThere;
  }

  /** Throws FILE_UNREADABLE. */
  bytes(path: string): Uint8Array {
    const file = this.#files.get(located(path));
    if (file) {
      this.#used.add(file.path);
      return file.bytes;
    }
    this.#wanted.set(named(path), true);
    throw swarmError('FILE_UNREADABLE', { path: named(path), detail: 'it is not among the files: add it' });
  }

  /** Throws FILE_UNREADABLE. */
  text(path: string): string {
    const decoded = decodeText(this.bytes(path));
    if ('text' in decoded) return decoded.text;
    throw swarmError('FILE_UNREADABLE', { path: named(path), detail: decoded.error });
  }

  /**
   * Maps a file name in one of the loader's problems to the path in the upload. The loader shortens paths in the
   * current folder, and reports an env file as it was written, regardless of which file refers to it.
   */
  pathOf(name: string): string | undefined {
    const file = this.#files.get(located(name)) ?? this.#files.get(resolve(name));
    if (file && this.#used.has(file.path)) return file.path;
    const ending = `/${normalize(name)}`;
    const [only, other] = [...this.#used].filter((path) => path.endsWith(ending));
    return other === undefined ? only : undefined;
  }
}

/** Returns the absolute path under which the loader sees a file. */
export const located = (path: string): string => resolve(FOLDER, path);

function named(path: string): string {
  const whole = located(path);
  return whole.startsWith(`/${LEVEL}/`) ? relative(FOLDER, whole) : whole;
}

/** Replaces the virtual paths in a message of the loader with the paths that the user knows. */
export const withOwnPaths = (text: string): string =>
  text.replace(QUOTED, (_, levels: string) => '../'.repeat(Math.max(0, DEPTH - levels.length / (LEVEL.length + 1))));
