/**
 * The virtual file system that an uploaded stack is read from. A path is only a key into the upload, so it can never
 * reach the server's disk.
 */
import { normalize, resolve } from 'node:path';
import { decodeText } from '../../../lib/decode-text.js';
import { swarmError } from '../../../lib/errors.js';
import { toPortablePath } from '../../../stackfiles/capture.js';
import type { UploadCheckResult, StackUpload } from '../../protocol/deploy.js';

/**
 * The stack file loader makes paths absolute. The virtual working folder is nested this deep so that "../file" and
 * "/file" resolve to different paths.
 */
const VIRTUAL_FOLDER_DEPTH = 16;
const SEGMENT = '.upload';
const VIRTUAL_FOLDER = `/${SEGMENT}`.repeat(VIRTUAL_FOLDER_DEPTH);
/** Matches the prefix of a path in or above the virtual folder, as it appears in the loader's messages. */
const VIRTUAL_PREFIX = /\/?((?:\.upload\/)+)/g;

export class UploadedFiles {
  readonly #files: ReadonlyMap<string, { path: string; bytes: Uint8Array }>;
  readonly #used = new Set<string>();
  /** The missing files that were looked up: whether each is required, by path. */
  readonly #missing = new Map<string, boolean>();

  /** The absolute path at which the upload's paths start. */
  readonly folder: string;

  /** `folder` is where the files of an edited stack once were, so that their absolute paths stay the same. */
  constructor(files: StackUpload['files'], folder = VIRTUAL_FOLDER) {
    this.folder = folder;
    this.#files = new Map(
      files
        .filter(({ isTruncated }) => !isTruncated)
        .map(({ path, data }) => [this.toVirtualPath(path), { path, bytes: Buffer.from(data, 'base64') }]),
    );
  }

  /** The uploaded files that were read (`used`), and the files that were looked up but are missing (`wanted`). */
  get report(): Pick<UploadCheckResult, 'used' | 'wanted'> {
    return { used: [...this.#used], wanted: [...this.#missing].map(([path, isRequired]) => ({ path, isRequired })) };
  }

  has(path: string): boolean {
    const exists = this.#files.has(this.toVirtualPath(path));
    if (!exists && !this.#missing.has(this.toUserPath(path))) this.#missing.set(this.toUserPath(path), false);
    return exists;
  }

  /** Throws FILE_UNREADABLE. */
  readBytes(path: string): Uint8Array {
    const file = this.#files.get(this.toVirtualPath(path));
    if (file) {
      this.#used.add(file.path);
      return file.bytes;
    }
    this.#missing.set(this.toUserPath(path), true);
    throw swarmError('FILE_UNREADABLE', { path: this.toUserPath(path), detail: 'it is not among the files: add it' });
  }

  /** Throws FILE_UNREADABLE. */
  readText(path: string): string {
    const decoded = decodeText(this.readBytes(path));
    if ('text' in decoded) return decoded.text;
    throw swarmError('FILE_UNREADABLE', { path: this.toUserPath(path), detail: decoded.error });
  }

  /**
   * Maps a file name in one of the loader's problems to the path in the upload. The loader shortens paths in the
   * current folder, and reports an env file as it was written, regardless of which file refers to it.
   */
  findUploadPath(name: string): string | undefined {
    const file = this.#files.get(this.toVirtualPath(name)) ?? this.#files.get(resolve(name));
    if (file && this.#used.has(file.path)) return file.path;
    const suffix = `/${normalize(name)}`;
    const [firstMatch, secondMatch] = [...this.#used].filter((path) => path.endsWith(suffix));
    return secondMatch === undefined ? firstMatch : undefined;
  }

  /** Returns the absolute path under which the loader sees a file. */
  toVirtualPath(path: string): string {
    return resolve(this.folder, path);
  }

  toUserPath(path: string): string {
    return toPortablePath(this.folder, this.toVirtualPath(path)) || '.';
  }
}

/** Replaces the virtual paths in a message of the loader with the paths that the user knows. */
export const withUserPaths = (text: string): string =>
  text.replace(VIRTUAL_PREFIX, (_, levels: string) =>
    '../'.repeat(Math.max(0, VIRTUAL_FOLDER_DEPTH - levels.length / (SEGMENT.length + 1))),
  );
