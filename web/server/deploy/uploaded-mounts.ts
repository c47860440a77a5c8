/**
 * Lets the command's reader of project files run on an upload. A browser shows neither permissions nor symbolic links,
 * and its folder picker no empty folders, so these stay as they are deployed.
 */
import { constants } from 'node:fs';
import { posix } from 'node:path';
import { must } from '../../../lib/assert.js';
import { swarmError } from '../../../lib/errors.js';
import { isLeaf, type ManifestEntry } from '../../../model/project/manifest.js';
import { guessFileMode } from '../../../model/project/mounted-files.js';
import type { ProjectFileStats, ProjectFileSystem } from '../../../client/project/file-system.js';
import { IgnoreRules, type IgnoreVerdicts } from '../../../client/project/ignore-rules.js';
import { createMountReader } from '../../../client/project/reader.js';
import type { UploadedMounts } from '../../../client/stack/redeploy.js';
import { getSubpath } from '../../../stackfiles/project-files/paths.js';
import type { ProjectReader } from '../../../stackfiles/project-files/reader.js';
import type { StackUpload } from '../../protocol/deploy.js';

/** The entries of all deployed mounts, by their paths from the project's folder. */
export type DeployedEntries = ReadonlyMap<string, ManifestEntry>;

export interface UploadTree extends Pick<StackUpload, 'files' | 'folders'> {
  /** The absolute paths of the folder at which the upload's paths start, and of the first Compose file's folder. */
  top: string;
  projectFolder: string;
  deployed: DeployedEntries;
}

type TreeEntry = {
  stats: ProjectFileStats;
  data?: Buffer;
  isTruncated?: boolean;
  target?: string;
  names?: Set<string>;
};

const createStats = (type: number, mode: number, size = 0): ProjectFileStats => ({
  mode,
  size,
  isFile: () => type === constants.S_IFREG,
  isDirectory: () => type === constants.S_IFDIR,
  isSymbolicLink: () => type === constants.S_IFLNK,
});

/** Throws INVALID_FIELD if a path is both a file and a folder. */
function buildEntries({ top, projectFolder, files, folders = [], deployed }: UploadTree): Map<string, TreeEntry> {
  const before = new Map([...deployed].map(([path, entry]) => [posix.resolve(projectFolder, path), entry]));
  const entries = new Map<string, TreeEntry>();
  const add = (path: string, entry: TreeEntry): TreeEntry => {
    entries.set(path, entry);
    if (path !== '/') addFolder(posix.dirname(path)).add(posix.basename(path));
    return entry;
  };
  const addFolder = (path: string): Set<string> => {
    const old = before.get(path);
    const stats = createStats(constants.S_IFDIR, old?.kind === 'folder' ? old.mode : 0o755);
    const { names } = entries.get(path) ?? add(path, { stats, names: new Set() });
    if (names) return names;
    throw swarmError('INVALID_FIELD', { field: 'path', value: posix.relative(top, path), expected: 'a folder' });
  };
  for (const path of [projectFolder, ...folders]) addFolder(posix.resolve(top, path));
  for (const file of files) {
    const [path, data] = [posix.resolve(top, file.path), Buffer.from(file.data, 'base64')];
    if (entries.get(path)?.names)
      throw swarmError('INVALID_FIELD', { field: 'path', value: file.path, expected: 'a file' });
    const old = before.get(path);
    const mode = old?.kind === 'file' ? old.mode : guessFileMode(data);
    add(path, {
      stats: createStats(constants.S_IFREG, mode, data.length),
      data,
      isTruncated: file.isTruncated === true,
    });
  }
  const filled = new Set([...before.keys()].map((path) => posix.dirname(path)));
  for (const [path, entry] of before) {
    if (entries.has(path) || !entries.get(posix.dirname(path))?.names) continue;
    if (entry.kind === 'link') add(path, { stats: createStats(constants.S_IFLNK, 0o777), target: entry.target });
    else if (!isLeaf(entry) && !filled.has(path)) addFolder(path);
  }
  return entries;
}

function toFileSystem(entries: ReadonlyMap<string, TreeEntry>): ProjectFileSystem {
  const get = (path: string): TreeEntry => {
    const entry = entries.get(path);
    if (entry) return entry;
    throw Object.assign(new Error('no such file'), { code: 'ENOENT', syscall: 'lstat' });
  };
  const readFile = (path: string): Buffer => {
    const { data, isTruncated } = get(path);
    if (isTruncated) throw new Error('the browser took it for a database, and has not sent it');
    return must(data, 'a file');
  };
  return {
    exists: (path) => entries.has(path),
    lstat: (path) => get(path).stats,
    realpath: (path) => get(path) && path,
    readlink: (path) => must(get(path).target, 'a link'),
    readdir: (path) => [...must(get(path).names, 'a folder')],
    readFile,
    readHead: (path, length) => must(get(path).data, 'a file').subarray(0, length),
    reread: (path) => Promise.resolve(readFile(path)),
  };
}

/** For each question to the ignore rules, the paths to which it applies. A folder's path ends with a slash. */
export type IgnoreTable = Record<keyof IgnoreVerdicts, Set<string>>;

const toKey = (path: string, isFolder: boolean): string => (isFolder ? `${path}/` : path);

/** A user's patterns may take any time, so only the parser's process runs them. `mounted` has absolute paths. */
export function buildIgnoreTable(tree: UploadTree, mounted: readonly string[]): IgnoreTable {
  const { projectFolder, deployed } = tree;
  const entries = buildEntries(tree);
  const fs = toFileSystem(entries);
  const rules = new IgnoreRules(fs, projectFolder, (path) => new TextDecoder().decode(fs.readFile(path)));
  const paths = new Set([
    ...mounted,
    ...entries.keys(),
    ...deployed.keys().map((path) => posix.resolve(projectFolder, path)),
  ]);
  const select = (question: keyof IgnoreVerdicts): Set<string> =>
    new Set(
      [...paths].flatMap((path) =>
        [false, true].flatMap((isFolder) => (rules[question](path, isFolder) ? toKey(path, isFolder) : [])),
      ),
    );
  return {
    isExcluded: select('isExcluded'),
    isIncluded: select('isIncluded'),
    isIgnoredByGit: select('isIgnoredByGit'),
  };
}

/** `covered`: the paths in the upload that it has whole. The reader throws CHECKOUT_NEEDED for a part of a folder. */
export function createUploadedMounts(
  stack: string,
  tree: UploadTree,
  table: IgnoreTable,
  covered: readonly string[],
): UploadedMounts {
  const { top, projectFolder } = tree;
  const answer = (question: keyof IgnoreVerdicts) => (path: string, isFolder: boolean) =>
    table[question].has(toKey(path, isFolder));
  const reader = createMountReader(toFileSystem(buildEntries(tree)), projectFolder, () => ({
    isExcluded: answer('isExcluded'),
    isIncluded: answer('isIncluded'),
    isIgnoredByGit: answer('isIgnoredByGit'),
  }));
  const coveredPaths = covered.map((path) => posix.resolve(top, path));
  const covers = (path: string): boolean =>
    coveredPaths.some((folder) => getSubpath(folder, posix.resolve(projectFolder, path)) !== undefined);
  const list: ProjectReader['list'] = (path, options) => {
    if (covers(path)) return reader.list(path, options);
    if (!coveredPaths.some((inner) => getSubpath(posix.resolve(projectFolder, path), inner))) return 'missing';
    throw swarmError('CHECKOUT_NEEDED', { stack, why: `${path} is needed whole, and only a part of it is uploaded` });
  };
  return { reader: { ...reader, list }, covers };
}
