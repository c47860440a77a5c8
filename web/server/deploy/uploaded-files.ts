/** The only file system that an uploaded stack sees. A path is just a key of the upload, wherever it points. */
import { normalize, relative, resolve } from 'node:path';
import { decodeText } from '../../../lib/decode-text.js';
import { swarmError } from '../../../lib/errors.js';
import type { Checked, Upload } from '../../protocol/deploy.js';

/** The loader makes paths absolute. This folder is so deep that "../file" and "/file" stay apart. */
const DEPTH = 16;
const LEVEL = '.upload';
const FOLDER = `/${LEVEL}`.repeat(DEPTH);
/** A path within that folder or above it, as the loader's messages quote it. */
const QUOTED = /\/?((?:\.upload\/)+)/g;

export class UploadedFiles {
  readonly #files: ReadonlyMap<string, { path: string; bytes: Uint8Array }>;
  readonly #used = new Set<string>();
  /** Whether it is required, by path. */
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
   * Returns the upload's path for the name of a file in a problem. The loader shortens paths in the current folder, and
   * names an env file as it is written, wherever the file that names it is.
   */
  pathOf(name: string): string | undefined {
    const file = this.#files.get(located(name)) ?? this.#files.get(resolve(name));
    if (file && this.#used.has(file.path)) return file.path;
    const ending = `/${normalize(name)}`;
    const [only, other] = [...this.#used].filter((path) => path.endsWith(ending));
    return other === undefined ? only : undefined;
  }
}

/** Returns the absolute path that the loader knows a file by. */
export const located = (path: string): string => resolve(FOLDER, path);

function named(path: string): string {
  const whole = located(path);
  return whole.startsWith(`/${LEVEL}/`) ? relative(FOLDER, whole) : whole;
}

/** Returns a message of the loader with the paths that the user knows. */
export const withOwnPaths = (text: string): string =>
  text.replace(QUOTED, (_, levels: string) => '../'.repeat(Math.max(0, DEPTH - levels.length / (LEVEL.length + 1))));
