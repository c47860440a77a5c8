/**
 * Reads the files and folders of a project (the folder of a stack file) that services mount, so that a deploy can send
 * them to the cluster. Each mount becomes a fileset: a manifest that lists its files, and their contents. Database
 * files in writable mounts ("local data") are left out. Symlinks within a mounted folder are sent as links, and never
 * followed.
 */
import { createHash } from 'node:crypto';
import {
  closeSync,
  existsSync,
  lstatSync,
  openSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  readSync,
  realpathSync,
  statSync,
  type Stats,
} from 'node:fs';
import { readFile } from 'node:fs/promises';
import { basename, join, resolve } from 'node:path';
import { swarmError } from '../../lib/errors.js';
import { toFileError } from '../../lib/files.js';
import { formatBytes } from '../../lib/format.js';
import { limits } from '../../lib/limits.js';
import { packFileset } from '../../model/project/fileset.js';
import {
  joinPath,
  computeManifestDigest,
  FILE_MODE_MASK,
  FOLDER_MODE_MASK,
  isEnvFile,
  isInsideFolder,
  isPlaceholderFile,
  looksBinary,
  serializeManifest,
  type ManifestEntry,
  type FileEntry,
} from '../../model/project/manifest.js';
import { findEncryptionTool, type EncryptedFile } from '../../stackfiles/encrypted-files.js';
import { getSubpath } from '../../stackfiles/project-files/paths.js';
import type { MountListing, LocalFileset, ProjectReader, FileTracking } from '../../stackfiles/project-files/reader.js';
import type { Io } from '../app.js';
import { detectDatabaseFile, detectDatabaseFolder, HEAD_BYTES, isSqliteJournal } from './databases.js';
import { IgnoreRules } from './ignore-rules.js';

const UNREADABLE_DATA_TEXT = 'not readable, as if a container had written it';

/**
 * `folder` is the folder of the stack file. `list` scans a mounted path. It returns 'ignored' if `.swarmignore`
 * excludes the path, and 'missing' if the path does not exist.
 */
export function createProjectReader(io: Pick<Io, 'readFile'>, folder: string): ProjectReader {
  let rules: IgnoreRules | undefined;
  return {
    exists: (path) => existsSync(resolve(folder, path)),
    isFile: (path) => (existsSync(resolve(folder, path)) ? statSync(resolve(folder, path)).isFile() : undefined),
    list: (path, options) => {
      rules ??= new IgnoreRules(io, folder);
      const absolute = resolve(folder, path);
      const realPath = resolveRealPath(folder, path);
      const stats = realPath === undefined ? undefined : lstatSync(realPath);
      if (rules.isExcluded(absolute, stats?.isDirectory() ?? true)) return 'ignored';
      if (realPath === undefined || !stats) return 'missing';
      return new MountScan({ path, absolute, realPath, stats, rules, ...options });
    },
  };
}

/**
 * Returns undefined if the path does not exist. Throws if a symlink leads out of the project: whoever can add a symlink
 * to a repository must not gain access to other files of this machine.
 */
function resolveRealPath(folder: string, path: string): string | undefined {
  try {
    const [projectRoot, real] = [realpathSync(folder), realpathSync(resolve(folder, path))];
    const isAsWritten = real === resolve(projectRoot, path) || real === resolve(folder, path);
    if (isAsWritten || getSubpath(projectRoot, real) !== undefined) return real;
    throw swarmError('PROJECT_LINK_LEAVES', { path, target: real });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw toFileError('FILE_UNREADABLE', path, error);
  }
}

/**
 * `path` is the mounted path as the stack file has it, and `realPath` has its symlinks resolved. `excluded` lists
 * the subpaths whose content is mounted from elsewhere.
 */
interface ScanOptions {
  path: string;
  absolute: string;
  realPath: string;
  stats: Stats;
  isWritable: boolean;
  excluded: readonly string[];
  rules: IgnoreRules;
}

/**
 * An entry whose content has not been read yet. `from` is the file to read, or undefined for a file that is sent empty.
 */
type ScannedEntry = Exclude<ManifestEntry, FileEntry> | { kind: 'file'; mode: number; from: string | undefined };

/** Scans one mounted file or folder. An `innerPath` is relative to the mount, and "" is the mount's top folder. */
class MountScan implements MountListing {
  /** The file's name if a single file is mounted, and "" for a folder. */
  readonly file: string;
  readonly localData: MountListing['localData'] = [];
  /** The paths of sockets, pipes and devices, which cannot be sent. */
  readonly special: string[] = [];
  /** Whether the mount has any file besides placeholders such as `.gitkeep`. */
  hasFiles = false;
  readonly #options: ScanOptions;
  readonly #entries = new Map<string, ScannedEntry>();
  #bytes = 0;

  constructor(options: ScanOptions) {
    const { path, realPath, stats } = options;
    this.#options = options;
    this.file = stats.isDirectory() ? '' : basename(path);
    if (this.file !== '') this.#entries.set('', { kind: 'folder', mode: 0o755 });
    this.#add(this.file, realPath, stats);
  }

  read(): LocalFileset {
    const { path, absolute } = this.#options;
    if (this.#exceededLimit !== undefined)
      throw swarmError('PROJECT_FILES_TOO_LARGE', { path, limit: this.#exceededLimit });
    const readContent = (innerPath: string, from: string | undefined): Buffer =>
      from === undefined ? Buffer.alloc(0) : this.#withFileError(innerPath, () => readFileSync(from));
    const encrypted: EncryptedFile[] = [];
    const entries = [...this.#entries].map(([innerPath, entry]): [string, ManifestEntry] => {
      if (entry.kind !== 'file') return [innerPath, entry];
      const content = readContent(innerPath, entry.from);
      const tool = findEncryptionTool(content);
      if (tool) encrypted.push({ path: this.file === '' ? join(absolute, innerPath) : absolute, tool });
      return [
        innerPath,
        {
          kind: 'file',
          mode: entry.mode,
          size: content.length,
          hash: hashContent(content),
          isBinary: looksBinary(content),
        },
      ];
    });
    const manifest = serializeManifest(new Map(entries));
    if (Buffer.byteLength(manifest) >= limits.fileset_manifest_bytes_max)
      throw swarmError('PROJECT_FILES_TOO_LARGE', {
        path,
        limit: `${formatBytes(limits.fileset_manifest_bytes_max)} of names`,
      });
    const readUnchanged = async (innerPath: string, { hash }: FileEntry): Promise<Buffer> => {
      const entry = this.#entries.get(innerPath);
      const throwChanged = (cause?: unknown): never => {
        throw swarmError('PROJECT_FILE_CHANGED', { path: this.#toDisplayPath(innerPath) }, { cause });
      };
      const content =
        entry?.kind === 'file' && entry.from ? await readFile(entry.from).catch(throwChanged) : Buffer.alloc(0);
      return hashContent(content) === hash ? content : throwChanged();
    };
    return {
      digest: computeManifestDigest(manifest),
      manifest,
      encrypted,
      pack: () => packFileset(manifest, readUnchanged),
    };
  }

  /**
   * Classifies a path: 'left out' (not sent), 'included' (`.swarmignore` names it with "!"), 'private' (an env file, or
   * ignored by git), or 'tracked' (any other).
   */
  getTracking(innerPath: string, isFolder: boolean): FileTracking {
    const { rules, absolute } = this.#options;
    const path = join(absolute, innerPath);
    const isData = this.localData.some((data) => isInsideFolder(this.#toDisplayPath(innerPath), data.path));
    if (isData || rules.isExcluded(path, isFolder)) return 'left out';
    if (rules.isIncluded(path, isFolder)) return 'included';
    return rules.isIgnoredByGit(path, isFolder) || (!isFolder && isEnvFile(innerPath)) ? 'private' : 'tracked';
  }

  get #exceededLimit(): string | undefined {
    if (this.#entries.size > limits.fileset_entries_max) return `${limits.fileset_entries_max} files`;
    return this.#bytes > limits.fileset_bytes_max ? formatBytes(limits.fileset_bytes_max) : undefined;
  }

  #add(innerPath: string, real: string, stats: Stats): void {
    const isMountPoint = this.#options.excluded.includes(innerPath);
    if (isMountPoint) {
      // A mount point gets a fixed mode, since a container may have changed the mode on this machine.
      this.#entries.set(
        innerPath,
        stats.isFile() ? { kind: 'file', mode: 0o644, from: undefined } : { kind: 'folder', mode: 0o755 },
      );
    } else if (stats.isDirectory()) this.#addFolder(innerPath, real, stats);
    else if (stats.isSymbolicLink())
      this.#addFile(innerPath, { kind: 'link', target: this.#withFileError(innerPath, () => readlinkSync(real)) });
    else if (!stats.isFile()) this.special.push(this.#toDisplayPath(innerPath));
    else if (!this.#isLocalData(innerPath, () => detectDatabaseFile(readHead(real)))) {
      this.#bytes += stats.size;
      this.#addFile(innerPath, { kind: 'file', mode: stats.mode & FILE_MODE_MASK, from: real });
    }
  }
  #addFile(innerPath: string, entry: ScannedEntry): void {
    this.hasFiles ||= innerPath === this.file || !isPlaceholderFile(innerPath);
    this.#entries.set(innerPath, entry);
  }
  #addFolder(innerPath: string, real: string, { mode }: Stats): void {
    const { rules, absolute, isWritable, path } = this.#options;
    const isIgnored = (child: string, isFolder: boolean): boolean => rules.isExcluded(join(absolute, child), isFolder);
    const listNames = (): string[] => readdirSync(real).filter((name) => !isIgnored(joinPath(innerPath, name), false));
    const isProject = innerPath === '' && /^[./]+$/.test(path);
    if (!isProject && this.#isLocalData(innerPath, () => detectDatabaseFolder(listNames()))) {
      if (innerPath === '') this.#entries.set(innerPath, { kind: 'folder', mode: 0o755 });
      return;
    }
    this.#entries.set(innerPath, { kind: 'folder', mode: mode & FOLDER_MODE_MASK });
    const childNames = this.#withFileError(innerPath, () => readdirSync(real).sort());
    for (const name of childNames) {
      // The scan continues past the limit on the number of files, to look for a database, but stops at five times that
      // limit.
      if (this.#entries.size > 5 * limits.fileset_entries_max) return;
      const child = joinPath(innerPath, name);
      if (name.includes('\uFFFD') && !existsSync(join(real, name)))
        throw swarmError('FILE_UNREADABLE', {
          path: this.#toDisplayPath(child),
          detail: 'its name is not in UTF-8. Rename it',
        });
      const stats = this.#withFileError(child, () => lstatSync(join(real, name)));
      if (isIgnored(child, stats.isDirectory()) || (isWritable && isSqliteJournal(name, childNames))) continue;
      this.#add(child, join(real, name), stats);
    }
  }

  /**
   * Whether the path is in a writable mount and holds a database, which `recognize` describes. If so, adds the path to
   * `localData`.
   */
  #isLocalData(innerPath: string, recognize: () => string | undefined): boolean {
    if (!this.#options.isWritable) return false;
    const description = this.#withFileError(innerPath, () => {
      try {
        return recognize();
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code === 'EACCES') return UNREADABLE_DATA_TEXT;
        throw error;
      }
    });
    if (description !== undefined) this.localData.push({ path: this.#toDisplayPath(innerPath), what: description });
    return description !== undefined;
  }
  #toDisplayPath(innerPath: string): string {
    const { path } = this.#options;
    return this.file !== '' || innerPath === '' ? path : `${path}/${innerPath}`;
  }
  #withFileError<Result>(innerPath: string, call: () => Result): Result {
    try {
      return call();
    } catch (error) {
      throw toFileError('FILE_UNREADABLE', this.#toDisplayPath(innerPath), error);
    }
  }
}

const hashContent = (content: Buffer): string => createHash('sha256').update(content).digest('hex');

function readHead(path: string): Buffer {
  const [file, head] = [openSync(path, 'r'), Buffer.alloc(HEAD_BYTES)];
  try {
    return head.subarray(0, readSync(file, head));
  } finally {
    closeSync(file);
  }
}
