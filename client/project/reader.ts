/**
 * Reads the files and folders of a project (the folder of a stack file) that services mount, so that a deploy can send
 * them to the cluster. Each mount becomes a fileset: a manifest that lists its files, and their contents. Database
 * files in writable mounts ("local data") are left out. Symlinks within a mounted folder are sent as links, and never
 * followed.
 */
import { createHash } from 'node:crypto';
import { basename, join, resolve } from 'node:path';
import { detectDatabaseFile, detectDatabaseFolder, HEAD_BYTES, isSqliteJournal } from '../../lib/database-files.js';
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
import type { ProjectFileStats, ProjectFileSystem } from './file-system.js';
import type { IgnoreVerdicts } from './ignore-rules.js';

const UNREADABLE_DATA_TEXT = 'not readable, as if a container had written it';

/**
 * `folder` is the folder of the stack file. `list` scans a mounted path. It returns 'ignored' if `.swarmignore`
 * excludes the path, and 'missing' if the path does not exist.
 */
export function createMountReader(
  fs: ProjectFileSystem,
  folder: string,
  loadRules: () => IgnoreVerdicts,
): ProjectReader {
  let rules: IgnoreVerdicts | undefined;
  const exists = (path: string): boolean => fs.exists(resolve(folder, path));
  return {
    exists,
    isFile: (path) => (exists(path) ? fs.lstat(fs.realpath(resolve(folder, path))).isFile() : undefined),
    list: (path, options) => {
      rules ??= loadRules();
      const absolute = resolve(folder, path);
      const realPath = resolveRealPath(fs, folder, path);
      const stats = realPath === undefined ? undefined : fs.lstat(realPath);
      if (rules.isExcluded(absolute, stats?.isDirectory() ?? true)) return 'ignored';
      if (realPath === undefined || !stats) return 'missing';
      return new MountScan({ fs, path, absolute, realPath, stats, rules, ...options });
    },
  };
}

/**
 * Returns undefined if the path does not exist. Throws if a symlink leads out of the project: whoever can add a symlink
 * to a repository must not gain access to other files of this machine.
 */
function resolveRealPath(fs: ProjectFileSystem, folder: string, path: string): string | undefined {
  try {
    const [projectRoot, real] = [fs.realpath(folder), fs.realpath(resolve(folder, path))];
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
  fs: ProjectFileSystem;
  path: string;
  absolute: string;
  realPath: string;
  stats: ProjectFileStats;
  isWritable: boolean;
  excluded: readonly string[];
  rules: IgnoreVerdicts;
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
    const { fs, path, absolute } = this.#options;
    if (this.#exceededLimit !== undefined)
      throw swarmError('PROJECT_FILES_TOO_LARGE', { path, limit: this.#exceededLimit });
    const readContent = (innerPath: string, from: string | undefined): Buffer =>
      from === undefined ? Buffer.alloc(0) : this.#withFileError(innerPath, () => fs.readFile(from));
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
        entry?.kind === 'file' && entry.from ? await fs.reread(entry.from).catch(throwChanged) : Buffer.alloc(0);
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

  #add(innerPath: string, real: string, stats: ProjectFileStats): void {
    const { fs, excluded } = this.#options;
    const isMountPoint = excluded.includes(innerPath);
    if (isMountPoint) {
      // A mount point gets a fixed mode, since a container may have changed the mode on this machine.
      this.#entries.set(
        innerPath,
        stats.isFile() ? { kind: 'file', mode: 0o644, from: undefined } : { kind: 'folder', mode: 0o755 },
      );
    } else if (stats.isDirectory()) this.#addFolder(innerPath, real, stats);
    else if (stats.isSymbolicLink())
      this.#addFile(innerPath, { kind: 'link', target: this.#withFileError(innerPath, () => fs.readlink(real)) });
    else if (!stats.isFile()) this.special.push(this.#toDisplayPath(innerPath));
    else if (!this.#isLocalData(innerPath, () => detectDatabaseFile(fs.readHead(real, HEAD_BYTES)))) {
      this.#bytes += stats.size;
      this.#addFile(innerPath, { kind: 'file', mode: stats.mode & FILE_MODE_MASK, from: real });
    }
  }
  #addFile(innerPath: string, entry: ScannedEntry): void {
    this.hasFiles ||= innerPath === this.file || !isPlaceholderFile(innerPath);
    this.#entries.set(innerPath, entry);
  }
  #addFolder(innerPath: string, real: string, { mode }: ProjectFileStats): void {
    const { fs, rules, absolute, isWritable, path } = this.#options;
    const isIgnored = (child: string, isFolder: boolean): boolean => rules.isExcluded(join(absolute, child), isFolder);
    const listNames = (): string[] => fs.readdir(real).filter((name) => !isIgnored(joinPath(innerPath, name), false));
    const isProject = innerPath === '' && /^[./]+$/.test(path);
    if (!isProject && this.#isLocalData(innerPath, () => detectDatabaseFolder(listNames()))) {
      if (innerPath === '') this.#entries.set(innerPath, { kind: 'folder', mode: 0o755 });
      return;
    }
    this.#entries.set(innerPath, { kind: 'folder', mode: mode & FOLDER_MODE_MASK });
    const childNames = this.#withFileError(innerPath, () => fs.readdir(real).sort());
    for (const name of childNames) {
      // The scan continues past the limit on the number of files, to look for a database, but stops at five times that
      // limit.
      if (this.#entries.size > 5 * limits.fileset_entries_max) return;
      const child = joinPath(innerPath, name);
      if (name.includes('\uFFFD') && !fs.exists(join(real, name)))
        throw swarmError('FILE_UNREADABLE', {
          path: this.#toDisplayPath(child),
          detail: 'its name is not in UTF-8. Rename it',
        });
      const stats = this.#withFileError(child, () => fs.lstat(join(real, name)));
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
