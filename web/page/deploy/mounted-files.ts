/**
 * Reads from the user's folders the files that a stack mounts. The server decides what a deploy sends, by the code of
 * `swarm stack deploy`. This file only leaves out what that would leave out anyway, so that a database or an ignored
 * folder does not count against the limits of an upload.
 */
import { detectDatabaseFile, detectDatabaseFolder, HEAD_BYTES, isSqliteJournal } from '../../../lib/database-files.js';
import { isWithin } from '../../../lib/relative-paths.js';
import { parseSwarmIgnore, SWARM_IGNORE_FILE, testIgnoreRules } from '../../../lib/swarm-ignore.js';
import type { UploadCheckResult } from '../../protocol/deploy.js';
import type { DraftContent } from './draft-state.js';
import { createDraftFile, findUploadLimitError, getBaseName, type DraftFile } from './files.js';
import { joinPath, readBytes, type LocalFolder } from './folder.js';

type Mounts = UploadCheckResult['mounts'];

export interface MountedFiles {
  /** What the files were read from, and for. */
  sources: readonly LocalFolder[];
  mounts: Mounts;
  files: DraftFile[];
  /** The files of the ignore rules, and the first bytes of databases. */
  hiddenFiles: DraftFile[];
  /** As in `StackUpload.folders`. */
  folderPaths: string[];
  /** Those of `sources` that have a mounted path. */
  usedSources: LocalFolder[];
  /** Why the files cannot be sent. "" if they can. */
  error: string;
}

export const NO_MOUNTED_FILES: MountedFiles = {
  ...{ sources: [], mounts: [], files: [], hiddenFiles: [] },
  ...{ folderPaths: [], usedSources: [], error: '' },
};

/**
 * Returns the paths in a folder at which a path of the project may be. A folder without a Compose file may be the
 * project's folder, or one within it.
 */
export function listCandidatePaths(folder: LocalFolder, path: string, isCheckout: boolean): string[] {
  if (!isWithin(path, '.')) return [];
  if (isCheckout) return [path];
  if (getBaseName(path) === folder.name) return ['.'];
  return path === '.' ? [] : isWithin(path, folder.name) ? [path.slice(folder.name.length + 1), path] : [path];
}

const listAncestors = (path: string): string[] =>
  path.split('/').map((_, index, names) => names.slice(0, index).join('/') || '.');

async function readRuleFiles(checkout: LocalFolder, mounts: Mounts): Promise<DraftFile[]> {
  const gitRules = mounts.flatMap(({ path }) => listAncestors(path)).map((folder) => joinPath(folder, '.gitignore'));
  const found = [...new Set([SWARM_IGNORE_FILE, '.git/info/exclude', ...gitRules])].map(async (path) => {
    const file = await checkout.find(path);
    return file ? createDraftFile(path, await readBytes(file)) : [];
  });
  return (await Promise.all(found)).flat();
}

class MountWalk {
  readonly result: MountedFiles;
  readonly #sizes: number[] = [];
  #rules = parseSwarmIgnore('');

  constructor(sources: readonly LocalFolder[], mounts: Mounts) {
    this.result = { ...structuredClone(NO_MOUNTED_FILES), sources, mounts };
  }

  async run(checkout: LocalFolder | undefined): Promise<void> {
    const { result } = this;
    if (checkout && result.mounts.length > 0)
      result.hiddenFiles.push(...(await readRuleFiles(checkout, result.mounts)));
    const swarmRules = result.hiddenFiles.find(({ path }) => path === SWARM_IGNORE_FILE)?.content;
    if (swarmRules && 'text' in swarmRules) this.#rules = parseSwarmIgnore(swarmRules.text);
    const done: string[] = [];
    for (const { path } of result.mounts.toSorted((a, b) => a.path.length - b.path.length)) {
      if (done.some((outer) => isWithin(path, outer)) || !(await this.#addMount(path, checkout))) continue;
      done.push(path);
      if (result.error === '') continue;
      result.error = `the mount ${path} is too large: ${result.error}, or list in ${SWARM_IGNORE_FILE} what tasks do not need`;
      return;
    }
  }

  /** Returns whether a folder has the path. */
  async #addMount(path: string, checkout: LocalFolder | undefined): Promise<boolean> {
    for (const folder of this.result.sources)
      for (const inner of listCandidatePaths(folder, path, folder === checkout)) {
        if (await folder.find(inner)) await this.#addFile(folder, inner, path);
        else if (await folder.list(inner)) await this.#addFolder(folder, inner, path);
        else continue;
        this.result.usedSources.push(folder);
        return true;
      }
    return false;
  }

  /** `inner` is the path in `folder`, and `path` that in the project. */
  async #addFolder(folder: LocalFolder, inner: string, path: string): Promise<void> {
    if (!this.#admit(0)) return;
    this.result.folderPaths.push(path);
    if (this.#isIgnored(path, true)) return;
    const entries = (await folder.list(inner)) ?? [];
    const names = entries.map(({ name }) => name);
    const isWritable = this.#isWritable(path);
    const signature = names.find(
      (name) => detectDatabaseFolder([name]) && !this.#isIgnored(joinPath(path, name), false),
    );
    if (isWritable && path !== '.' && signature !== undefined)
      return this.#addTruncated(joinPath(path, signature), new Uint8Array());
    for (const { name, isFolder } of entries.toSorted((a, b) => (a.name < b.name ? -1 : 1))) {
      const child = [folder, joinPath(inner, name), joinPath(path, name)] as const;
      if (this.result.error !== '') return;
      if (this.#isIgnored(child[2], isFolder) || (isWritable && isSqliteJournal(name, names))) continue;
      await (isFolder ? this.#addFolder(...child) : this.#addFile(...child));
    }
  }

  async #addFile(folder: LocalFolder, inner: string, path: string): Promise<void> {
    if (this.#isIgnored(path, false)) return this.#addTruncated(path, new Uint8Array());
    const file = await folder.find(inner);
    if (!file) throw new DOMException(path, 'NotFoundError');
    const head = this.#isWritable(path) ? await readBytes(file.slice(0, HEAD_BYTES)) : undefined;
    if (head && detectDatabaseFile(head)) this.#addTruncated(path, head);
    else if (this.#admit(file.size)) this.result.files.push(createDraftFile(path, await readBytes(file)));
  }

  #addTruncated(path: string, head: Uint8Array): void {
    if (this.#admit(head.length)) this.result.hiddenFiles.push({ ...createDraftFile(path, head), isTruncated: true });
  }

  #admit(size: number): boolean {
    this.#sizes.push(size);
    this.result.error ||= findUploadLimitError(this.#sizes);
    return this.result.error === '';
  }

  #isIgnored(path: string, isFolder: boolean): boolean {
    return testIgnoreRules(this.#rules, path, isFolder).ignored;
  }
  #isWritable(path: string): boolean {
    return this.result.mounts.some((mount) => mount.isWritable && isWithin(path, mount.path));
  }
}

export async function readMountedFiles(
  { folders, checkout }: Pick<DraftContent, 'folders' | 'checkout'>,
  mounts: Mounts,
): Promise<MountedFiles> {
  const walk = new MountWalk(folders, mounts);
  try {
    await walk.run(checkout);
  } catch (error) {
    if (!(error instanceof DOMException)) throw error;
    walk.result.error = `the browser cannot read a mounted file. If it has changed, choose the folder again. If a container has written it, list it in ${SWARM_IGNORE_FILE}`;
  }
  // A part of a folder must never pass for all of it.
  return walk.result.error === '' ? walk.result : { ...walk.result, files: [], hiddenFiles: [], folderPaths: [] };
}
