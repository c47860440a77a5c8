/**
 * Imports the files and folders that a user drops or picks into the `draft`, which holds what the user has entered so
 * far in the web UI's form for deploying a stack. Files that exceed the upload limits are rejected before they are
 * read.
 */
import { isWithin } from '../../../lib/relative-paths.js';
import type { UploadCheckResult } from '../../protocol/deploy.js';
import { withFiles, type Draft } from './draft-state.js';
import * as draft from './draft.js';
import {
  createDraftFile,
  isEdited,
  isYaml,
  looksLikeCompose,
  findDefaultComposeFiles,
  findUploadLimitError,
  toEditedFile,
  withExpectedPaths,
  withPickedFiles,
  type DraftFile,
} from './files.js';
import { joinPath, readBytes, type LocalFolder } from './folder.js';
import { listCandidatePaths, readMountedFiles, type MountedFiles } from './mounted-files.js';

type UnreadFile = readonly [path: string, file: File];

/**
 * If the files in `candidates` exceed the limits together with the `existing` files, or cannot be read, sets
 * `draft.importError` and returns no files.
 */
async function readWithinLimits(
  candidates: readonly UnreadFile[],
  existing: readonly DraftFile[],
): Promise<DraftFile[]> {
  const others = existing.filter(({ path }) => !candidates.some(([candidatePath]) => candidatePath === path));
  const limitError = findUploadLimitError([
    ...others.map(({ bytes }) => bytes.length),
    ...candidates.map(([, { size }]) => size),
  ]);
  const reject = (reason: string): DraftFile[] => {
    const [largest = ''] = candidates.toSorted(([, a], [, b]) => b.size - a.size)[0] ?? [];
    draft.importError.value = `${largest}${candidates.length > 1 ? ' and the others were' : ' was'} not added: ${reason}`;
    return [];
  };
  if (limitError !== '') return reject(limitError);
  try {
    return await Promise.all(candidates.map(async ([path, file]) => createDraftFile(path, await readBytes(file))));
  } catch {
    return reject('the browser cannot read a file that has changed or moved since it was chosen. Choose it again');
  }
}

async function findFilesInFolder(folder: LocalFolder, paths: readonly string[]): Promise<UnreadFile[]> {
  const found = await Promise.all(paths.map(async (path) => [path, await folder.find(path)] as const));
  return found.filter((candidate): candidate is UnreadFile => candidate[1] !== undefined);
}

/**
 * Reads the Compose files at the folder's top level. An edit takes those that the stack has. Otherwise prefers those
 * with the default names, such as compose.yml, and then the one with the shortest name.
 */
async function readComposeFiles(folder: LocalFolder): Promise<DraftFile[]> {
  const { saved, base } = draft.current.value;
  const deployed = base === undefined ? [] : saved.files.flatMap(({ path, isCompose }) => (isCompose ? path : []));
  const found = await findFilesInFolder(folder, deployed);
  if (found.length > 0 && found.length === deployed.length)
    return (await readWithinLimits(found, [])).map((file) => ({ ...file, isCompose: true }));
  const entries = await folder.list('.').catch(() => {
    draft.importError.value = 'the browser cannot read this folder';
    return [];
  });
  const names = (entries ?? []).flatMap(({ name, isFolder }) => (isFolder ? [] : name));
  const defaults = findDefaultComposeFiles(names);
  const yamlFiles = await readWithinLimits(
    await findFilesInFolder(folder, defaults.length > 0 ? defaults : names.filter(isYaml)),
    [],
  );
  return withPickedFiles([], yamlFiles.filter(looksLikeCompose)).slice(0, Math.max(1, defaults.length));
}

/** A single folder that contains a Compose file replaces the draft's files. In all other cases, the files are added. */
export async function importFiles(picked: readonly File[], folders: readonly LocalFolder[] = []): Promise<void> {
  draft.importError.value = '';
  const stack = draft.openStack.value;
  const [single] = picked.length === 0 && folders.length === 1 ? folders : [];
  const composeFiles = single ? await readComposeFiles(single) : [];
  const added = await readWithinLimits(
    picked.map((file) => [file.name, file]),
    draft.files.value,
  );
  if (stack !== draft.openStack.value) return;
  const checked = draft.lastCheck.value?.checked;
  draft.replace((old): Draft => {
    if (composeFiles.length > 0)
      return { ...old, content: { ...old.content, files: composeFiles, deleted: [], folders, checkout: single } };
    const content = withFiles(old, withPickedFiles(old.content.files, added, checked));
    return {
      ...old,
      content: folders.length > 0 ? { ...content, folders: [...folders, ...content.folders] } : content,
    };
  });
  if (single && composeFiles.length === 0 && draft.isEmpty.value)
    draft.importError.value ||= `there is no Compose file at the top of ${single.name}`;
}

/** Imports a file under the path that the stack refers to, regardless of the file's own name. */
export async function importFileAs(path: string, file: File): Promise<void> {
  draft.importError.value = '';
  for (const added of await readWithinLimits([[path, file]], draft.files.value)) draft.putFile(added);
}

/** Adds files to a mounted folder, where they replace those of the same names. */
export async function importFilesInto(folder: string, picked: readonly File[]): Promise<void> {
  draft.importError.value = '';
  const stack = draft.openStack.value;
  const added = await readWithinLimits(
    picked.map((file) => [joinPath(folder, file.name), file]),
    draft.files.value,
  );
  if (stack !== draft.openStack.value) return;
  draft.replace((old) => {
    const { files, deleted } = old.content;
    const known = [...files, ...draft.folderFiles.value, ...deleted];
    const edited = added.map((file) =>
      toEditedFile(
        file,
        known.find(({ path }) => path === file.path),
      ),
    );
    const others = files.filter(({ path }) => !added.some((file) => file.path === path));
    return { ...old, content: withFiles(old, [...others, ...edited]) };
  });
}

/** The folders that have given a file that the Compose files read. */
const searchedWithSuccess = new WeakSet<LocalFolder>();

export function listUnusedFolders(): LocalFolder[] {
  const { folders, checkout } = draft.current.value.content;
  const isUsed = (folder: LocalFolder): boolean =>
    folder === checkout || searchedWithSuccess.has(folder) || draft.mounted.value.usedSources.includes(folder);
  return draft.isReady.value ? folders.filter((folder) => !isUsed(folder)) : [];
}

async function findMissingFile(path: string): Promise<UnreadFile[]> {
  const { folders, checkout, deleted } = draft.current.value.content;
  for (const folder of deleted.some((file) => file.path === path) ? [] : folders) {
    const [found] = await findFilesInFolder(folder, listCandidatePaths(folder, path, folder === checkout));
    if (!found) continue;
    searchedWithSuccess.add(folder);
    return [[path, found[1]]];
  }
  return [];
}

/** The stored files of a mount give way to a folder that the user has brought for it, unless they are edited. */
function withFolderVersions(files: readonly DraftFile[], mounted: MountedFiles, used: readonly string[]): DraftFile[] {
  return files.flatMap((file) => {
    if (file.source !== 'stack' || isEdited(file)) return file;
    const onDisk = mounted.files.find(({ path }) => path === file.path);
    if (used.includes(file.path)) return onDisk ? { ...onDisk, isCompose: file.isCompose } : file;
    return onDisk || mounted.folderPaths.some((folder) => isWithin(file.path, folder)) ? [] : file;
  });
}

/** Reads from the user's folders what a check has found missing (`wanted`), and what the stack mounts. */
export async function completeDraft(checked: UploadCheckResult, isCurrent: () => boolean): Promise<void> {
  const { content } = draft.current.value;
  const placed = withExpectedPaths(content.files, checked);
  const missing = checked.wanted.filter(({ path }) => !placed.some((file) => file.path === path));
  const candidates = await Promise.all(missing.map(({ path }) => findMissingFile(path)));
  let files = [...placed, ...(await readWithinLimits(candidates.flat(), placed))];
  const known = draft.mounted.value;
  const isKnown = known.sources === content.folders && JSON.stringify(known.mounts) === JSON.stringify(checked.mounts);
  // With an error, the list of mounts may be incomplete.
  if (!isKnown && checked.remarks.every(({ severity }) => severity !== 'error')) {
    const mounted = await readMountedFiles(content, checked.mounts);
    if (!isCurrent()) return;
    draft.mounted.value = mounted;
    files = withFolderVersions(files, mounted, checked.used);
  }
  const isSame = files.length === content.files.length && files.every((file, index) => file === content.files[index]);
  if (isCurrent() && !isSame) draft.setFiles(files);
}
