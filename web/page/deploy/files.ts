/**
 * The files that a user has gathered in the Deploy view (the draft), and the rules for merging in further files. The
 * server checks the draft, and reports which files it has read (`used`) and which it has looked for but not found
 * (`wanted`).
 */
import { COMPOSE_FILE_NAMES, COMPOSE_OVERRIDE_NAMES } from '../../../lib/compose-names.js';
import { decodeText, encodeTextLike, type TextOrError } from '../../../lib/decode-text.js';
import { webUiLimits } from '../../../lib/limits/web-ui.js';
import { isWithin } from '../../../lib/relative-paths.js';
import type { UploadCheckResult, UploadedFile } from '../../protocol/deploy.js';
import { formatSize } from '../ui/format.js';

export interface DraftFile {
  path: string;
  /** The bytes that are uploaded. They stay exactly as picked until the user edits the text. */
  bytes: Uint8Array;
  /** The bytes before any edit. An edit keeps their byte-order mark and line endings. */
  originalBytes: Uint8Array;
  content: TextOrError;
  /**
   * Whether `swarm stack deploy` would get this file with -c. Other files are read only if a Compose file refers to
   * them.
   */
  isCompose: boolean;
  /** Where the file came from: the user's disk, the stack's stored files, or "New file". */
  source: 'disk' | 'stack' | 'editor';
  /** As in `UploadedFile`. */
  isTruncated?: true;
}

export const createDraftFile = (path: string, bytes: Uint8Array, isCompose = false): DraftFile => ({
  path,
  bytes,
  originalBytes: bytes,
  content: decodeText(bytes),
  isCompose,
  source: 'disk',
});

export const hasSameBytes = (a: Uint8Array, b: Uint8Array): boolean =>
  a === b || (a.length === b.length && a.every((byte, index) => byte === b[index]));

export const isEdited = ({ bytes, originalBytes }: DraftFile): boolean => !hasSameBytes(bytes, originalBytes);

export const toUploadedFile = (file: DraftFile): UploadedFile => ({
  path: file.path,
  data: toBase64(file.bytes),
  ...(file.source === 'editor' && { original: null }),
  ...(file.source === 'disk' && isEdited(file) && { original: toBase64(file.originalBytes) }),
  ...(file.isTruncated && { isTruncated: true }),
});

/** Returns the bytes that the file takes in an upload. */
export const measureFile = (file: DraftFile): number =>
  file.bytes.length + (file.source === 'disk' && isEdited(file) ? file.originalBytes.length : 0);

export const withText = (file: DraftFile, text: string): DraftFile => ({
  ...file,
  bytes: encodeTextLike(file.originalBytes, text),
  content: { text },
});

/** The empty Compose file that a user pastes into. */
export const BLANK_FILE = createDraftFile('compose.yml', new Uint8Array(), true);

export const isBlank = ({ content, isCompose }: DraftFile): boolean =>
  isCompose && 'text' in content && content.text.trim() === '';

export const isYaml = (path: string): boolean => /\.ya?ml$/i.test(path);

export const getBaseName = (path: string): string => path.slice(path.lastIndexOf('/') + 1);

const DEFAULT_COMPOSE_NAMES: readonly string[] = [...COMPOSE_FILE_NAMES, ...COMPOSE_OVERRIDE_NAMES];

/** A guess, which the user can override. Not every YAML file is a Compose file: prometheus.yml, for example, is not. */
export const looksLikeCompose = ({ path, content }: DraftFile): boolean =>
  DEFAULT_COMPOSE_NAMES.includes(path) ||
  (isYaml(path) && 'text' in content && /^(services|include):/m.test(content.text));

/**
 * Given the file names in a folder, returns the Compose files that `swarm stack deploy` would read there without -c.
 */
export function findDefaultComposeFiles(names: readonly string[]): string[] {
  const [main, override] = [COMPOSE_FILE_NAMES, COMPOSE_OVERRIDE_NAMES].map((candidates) =>
    candidates.find((name) => names.includes(name)),
  );
  return main === undefined ? [] : [main, ...(override === undefined ? [] : [override])];
}

/**
 * Sorts Compose files so that overrides come last: "shop.yml" before "shop.prod.yml". Browsers return files in no
 * useful order.
 */
function sortInMergeOrder(files: readonly DraftFile[]): DraftFile[] {
  const rank = ({ path }: DraftFile): number =>
    DEFAULT_COMPOSE_NAMES.includes(path) ? DEFAULT_COMPOSE_NAMES.indexOf(path) : DEFAULT_COMPOSE_NAMES.length;
  return files.toSorted((a, b) => rank(a) - rank(b) || a.path.length - b.path.length || a.path.localeCompare(b.path));
}

/**
 * Adds picked files, for which the browser gives only the name and no folder. A picked file replaces the existing file
 * of the same name, whatever folder that file is in.
 */
export function withPickedFiles(
  files: readonly DraftFile[],
  picked: readonly DraftFile[],
  checkResult?: UploadCheckResult,
): DraftFile[] {
  /**
   * Whether a Compose file refers to a file of this name that the draft lacks. Such a file is not itself treated as a
   * Compose file.
   */
  const isMissingFile = ({ path }: DraftFile): boolean =>
    checkResult?.wanted.some((missing) => missing.isRequired && getBaseName(missing.path) === path) ?? false;
  const isCompose = (file: DraftFile): boolean => looksLikeCompose(file) && !isMissingFile(file);
  const result = files.filter((file) => !(isBlank(file) && picked.some(isCompose)));
  for (const file of sortInMergeOrder(picked)) {
    const sameName = isMissingFile(file) ? [] : result.filter(({ path }) => getBaseName(path) === file.path);
    const existing = result.find(({ path }) => path === file.path) ?? (sameName.length === 1 ? sameName[0] : undefined);
    if (existing) result[result.indexOf(existing)] = { ...file, path: existing.path, isCompose: existing.isCompose };
    else result.push({ ...file, isCompose: isCompose(file) });
  }
  return result;
}

/** Returns the `mounts` that are no files, and the folders in them that have one of the files at `paths`. */
export function listMountedFolders(mounts: readonly string[], paths: readonly string[]): string[] {
  const parents = paths.map((path) => path.slice(0, Math.max(0, path.lastIndexOf('/'))));
  const isMountedFolder = (folder: string): boolean =>
    !['', '.'].includes(folder) &&
    !paths.includes(folder) &&
    isWithin(folder, '.') &&
    mounts.some((mount) => isWithin(folder, mount));
  return [...new Set([...mounts, ...parents])].filter(isMountedFolder).sort();
}

/** The project lacks a file that the user picks for one of its folders, so it counts as typed: a patch has it. */
export const toEditedFile = ({ path, bytes, content }: DraftFile, replaced: DraftFile | undefined): DraftFile => ({
  ...(replaced ?? { ...createDraftFile(path, new Uint8Array()), source: 'editor' }),
  bytes,
  content,
});

/**
 * Moves unused files to the paths that the Compose files expect. For example, "password.txt" becomes
 * "secrets/password.txt" if that is the only missing file of this name. In an edit, the file of a secret is optional, and
 * so is a mounted one.
 */
export function withExpectedPaths(
  files: readonly DraftFile[],
  { used, wanted, mounts }: UploadCheckResult,
): readonly DraftFile[] {
  const expected = [...wanted, ...mounts.map(({ path }) => ({ path, isRequired: false }))].filter(
    ({ path }) => !files.some((file) => file.path === path),
  );
  const moved = files.map((file) => {
    if (file.source !== 'disk' || mounts.some(({ path }) => isWithin(file.path, path))) return file;
    const matches = expected.filter(({ path }) => getBaseName(path) === file.path);
    const required = matches.filter(({ isRequired }) => isRequired);
    const [onlyMatch, secondMatch] = required.length > 0 ? required : matches;
    return onlyMatch && !secondMatch && !used.includes(file.path) ? { ...file, path: onlyMatch.path } : file;
  });
  return moved.some((file, index) => file !== files[index]) ? moved : files;
}

/** Swaps a Compose file with the Compose file before it. */
export function withFileMovedUp(files: readonly DraftFile[], file: DraftFile): readonly DraftFile[] {
  const previous = files.slice(0, files.indexOf(file)).findLast(({ isCompose }) => isCompose);
  return previous ? files.map((other) => (other === previous ? file : other === file ? previous : other)) : files;
}

/** Returns why files of these sizes exceed the upload limits, or "" if they do not. */
export function findUploadLimitError(sizes: readonly number[]): string {
  const { page_upload_bytes_max: maxBytes, page_upload_entries_max: maxFiles } = webUiLimits;
  const advice = 'For more, use "swarm stack deploy"';
  if (sizes.length > maxFiles) return `the web UI accepts at most ${maxFiles} files and folders. ${advice}`;
  const totalBytes = sizes.reduce((all, size) => all + size, 0);
  return totalBytes > maxBytes ? `the web UI accepts at most ${formatSize(maxBytes)} in total. ${advice}` : '';
}

export const fromBase64 = (data: string): Uint8Array<ArrayBuffer> =>
  Uint8Array.from(atob(data), (byte) => byte.charCodeAt(0));

export function toBase64(bytes: Uint8Array): string {
  const CHUNK_BYTES = 0x2000; // the number of arguments of a call is limited
  let binary = '';
  for (let offset = 0; offset < bytes.length; offset += CHUNK_BYTES)
    binary += String.fromCharCode(...bytes.subarray(offset, offset + CHUNK_BYTES));
  return btoa(binary);
}
