/**
 * Reads the files and folders of a project that a stack file mounts, so that a deploy can send them to the cluster.
 * Database files in writable mounts ("local data") are left out. Never: follows a symlink within a mounted folder.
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
import { fileError } from '../../lib/files.js';
import { formatBytes } from '../../lib/format.js';
import { limits } from '../../lib/limits.js';
import { packFileset } from '../../model/project/fileset.js';
import {
  childOf,
  digestOf,
  FILE_MODE_MASK,
  FOLDER_MODE_MASK,
  isEnvFile,
  isInside,
  isPlaceholder,
  looksBinary,
  manifestText,
  type Entry,
  type FileEntry,
} from '../../model/project/manifest.js';
import { below } from '../../stackfiles/project-files/paths.js';
import type { Listing, LocalFileset, ProjectReader, Tracking } from '../../stackfiles/project-files/reader.js';
import type { Io } from '../app.js';
import { databaseInFile, databaseInFolder, HEAD_BYTES, isJournal } from './databases.js';
import { IgnoreRules } from './ignore-rules.js';

const OF_CONTAINER = 'not readable, as if a container had written it';

export function projectReader(io: Pick<Io, 'readFile'>, folder: string): ProjectReader {
  let rules: IgnoreRules | undefined;
  return {
    exists: (path) => existsSync(resolve(folder, path)),
    isFile: (path) => (existsSync(resolve(folder, path)) ? statSync(resolve(folder, path)).isFile() : undefined),
    list: (path, options) => {
      rules ??= new IgnoreRules(io, folder);
      const absolute = resolve(folder, path);
      const real = realPath(folder, path);
      const stats = real === undefined ? undefined : lstatSync(real);
      if (rules.isLeftOut(absolute, stats?.isDirectory() ?? true)) return 'ignored';
      if (real === undefined || !stats) return 'missing';
      return new Scan({ path, absolute, real, stats, rules, ...options });
    },
  };
}

/**
 * Returns undefined if the path does not exist. Throws if a symlink leads out of the project: whoever can add a symlink
 * to a repository must not gain access to other files of this machine.
 */
function realPath(folder: string, path: string): string | undefined {
  try {
    const [top, real] = [realpathSync(folder), realpathSync(resolve(folder, path))];
    const isAsWritten = real === resolve(top, path) || real === resolve(folder, path);
    if (isAsWritten || below(top, real) !== undefined) return real;
    throw swarmError('PROJECT_LINK_LEAVES', { path, target: real });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw fileError('FILE_UNREADABLE', path, error);
  }
}

interface ScanOptions {
  path: string;
  absolute: string;
  real: string;
  stats: Stats;
  isWritable: boolean;
  without: readonly string[];
  rules: IgnoreRules;
}

/**
 * An entry whose content has not been read yet. `from` is the file to read, or undefined for a file that is sent empty.
 */
type Listed = Exclude<Entry, FileEntry> | { kind: 'file'; mode: number; from: string | undefined };

class Scan implements Listing {
  readonly file: string;
  readonly localData: Listing['localData'] = [];
  readonly special: string[] = [];
  hasFiles = false;
  readonly #options: ScanOptions;
  readonly #entries = new Map<string, Listed>();
  #bytes = 0;

  constructor(options: ScanOptions) {
    const { path, real, stats } = options;
    this.#options = options;
    this.file = stats.isDirectory() ? '' : basename(path);
    if (this.file !== '') this.#entries.set('', { kind: 'folder', mode: 0o755 });
    this.#add(this.file, real, stats);
  }

  read(): LocalFileset {
    const { path } = this.#options;
    if (this.#excess !== undefined) throw swarmError('PROJECT_FILES_TOO_LARGE', { path, limit: this.#excess });
    const contentOf = (inner: string, from: string | undefined): Buffer =>
      from === undefined ? Buffer.alloc(0) : this.#explained(inner, () => readFileSync(from));
    const entries = [...this.#entries].map(([inner, entry]): [string, Entry] => {
      if (entry.kind !== 'file') return [inner, entry];
      const content = contentOf(inner, entry.from);
      return [
        inner,
        { kind: 'file', mode: entry.mode, size: content.length, hash: hashOf(content), isBinary: looksBinary(content) },
      ];
    });
    const manifest = manifestText(new Map(entries));
    if (Buffer.byteLength(manifest) >= limits.fileset_manifest_bytes_max)
      throw swarmError('PROJECT_FILES_TOO_LARGE', {
        path,
        limit: `${formatBytes(limits.fileset_manifest_bytes_max)} of names`,
      });
    const unchanged = async (inner: string, { hash }: FileEntry): Promise<Buffer> => {
      const entry = this.#entries.get(inner);
      const changed = (cause?: unknown): never => {
        throw swarmError('PROJECT_FILE_CHANGED', { path: this.#shown(inner) }, { cause });
      };
      const content =
        entry?.kind === 'file' && entry.from ? await readFile(entry.from).catch(changed) : Buffer.alloc(0);
      return hashOf(content) === hash ? content : changed();
    };
    return { digest: digestOf(manifest), manifest, pack: () => packFileset(manifest, unchanged) };
  }

  trackingOf(inner: string, isFolder: boolean): Tracking {
    const { rules, absolute } = this.#options;
    const path = join(absolute, inner);
    const isData = this.localData.some((data) => isInside(this.#shown(inner), data.path));
    if (isData || rules.isLeftOut(path, isFolder)) return 'left out';
    if (rules.isIncluded(path, isFolder)) return 'included';
    return rules.isIgnoredByGit(path, isFolder) || (!isFolder && isEnvFile(inner)) ? 'private' : 'tracked';
  }

  get #excess(): string | undefined {
    if (this.#entries.size > limits.fileset_entries_max) return `${limits.fileset_entries_max} files`;
    return this.#bytes > limits.fileset_bytes_max ? formatBytes(limits.fileset_bytes_max) : undefined;
  }

  #add(inner: string, real: string, stats: Stats): void {
    const isMountPoint = this.#options.without.includes(inner);
    if (isMountPoint) {
      // A mount point gets a fixed mode, since a container may have changed the mode on this machine.
      this.#entries.set(
        inner,
        stats.isFile() ? { kind: 'file', mode: 0o644, from: undefined } : { kind: 'folder', mode: 0o755 },
      );
    } else if (stats.isDirectory()) this.#addFolder(inner, real, stats);
    else if (stats.isSymbolicLink())
      this.#addFile(inner, { kind: 'link', target: this.#explained(inner, () => readlinkSync(real)) });
    else if (!stats.isFile()) this.special.push(this.#shown(inner));
    else if (!this.#isLocalData(inner, () => databaseInFile(headOf(real)))) {
      this.#bytes += stats.size;
      this.#addFile(inner, { kind: 'file', mode: stats.mode & FILE_MODE_MASK, from: real });
    }
  }
  #addFile(inner: string, entry: Listed): void {
    this.hasFiles ||= inner === this.file || !isPlaceholder(inner);
    this.#entries.set(inner, entry);
  }
  #addFolder(inner: string, real: string, { mode }: Stats): void {
    const { rules, absolute, isWritable, path } = this.#options;
    const isIgnored = (child: string, isFolder: boolean): boolean => rules.isLeftOut(join(absolute, child), isFolder);
    const names = (): string[] => readdirSync(real).filter((name) => !isIgnored(childOf(inner, name), false));
    const isProject = inner === '' && /^[./]+$/.test(path);
    if (!isProject && this.#isLocalData(inner, () => databaseInFolder(names()))) {
      if (inner === '') this.#entries.set(inner, { kind: 'folder', mode: 0o755 });
      return;
    }
    this.#entries.set(inner, { kind: 'folder', mode: mode & FOLDER_MODE_MASK });
    const all = this.#explained(inner, () => readdirSync(real).sort());
    for (const name of all) {
      // The scan continues past the size limit to look for a database, but stops at five times the limit.
      if (this.#entries.size > 5 * limits.fileset_entries_max) return;
      const child = childOf(inner, name);
      if (name.includes('\uFFFD') && !existsSync(join(real, name)))
        throw swarmError('FILE_UNREADABLE', {
          path: this.#shown(child),
          detail: 'its name is not in UTF-8. Rename it',
        });
      const stats = this.#explained(child, () => lstatSync(join(real, name)));
      if (isIgnored(child, stats.isDirectory()) || (isWritable && isJournal(name, all))) continue;
      this.#add(child, join(real, name), stats);
    }
  }

  #isLocalData(inner: string, recognize: () => string | undefined): boolean {
    if (!this.#options.isWritable) return false;
    const what = this.#explained(inner, () => {
      try {
        return recognize();
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code === 'EACCES') return OF_CONTAINER;
        throw error;
      }
    });
    if (what !== undefined) this.localData.push({ path: this.#shown(inner), what });
    return what !== undefined;
  }
  #shown(inner: string): string {
    const { path } = this.#options;
    return this.file !== '' || inner === '' ? path : `${path}/${inner}`;
  }
  #explained<Result>(inner: string, call: () => Result): Result {
    try {
      return call();
    } catch (error) {
      throw fileError('FILE_UNREADABLE', this.#shown(inner), error);
    }
  }
}

const hashOf = (content: Buffer): string => createHash('sha256').update(content).digest('hex');

function headOf(path: string): Buffer {
  const [file, head] = [openSync(path, 'r'), Buffer.alloc(HEAD_BYTES)];
  try {
    return head.subarray(0, readSync(file, head));
  } finally {
    closeSync(file);
  }
}
