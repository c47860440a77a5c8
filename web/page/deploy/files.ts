/** The files of a deploy draft, and the rules for merging in the files that a user adds. */
import { ORDINARY, OVERRIDES } from '../../../lib/compose-names.js';
import { decodeText } from '../../../lib/decode-text.js';
import { page as limits } from '../../../lib/limits/page.js';
import type { Checked } from '../../protocol/deploy.js';
import { bytesText } from '../ui/words.js';

export interface DraftFile {
  path: string;
  /** The bytes that are uploaded. They stay exactly as picked until the user edits the text. */
  bytes: Uint8Array;
  content: ReturnType<typeof decodeText>;
  /**
   * Whether `swarm stack deploy` would get this file with -c. Other files are read only if a Compose file refers to
   * them.
   */
  isCompose: boolean;
}

export const fileOf = (path: string, bytes: Uint8Array, isCompose = false): DraftFile => ({
  path,
  bytes,
  content: decodeText(bytes),
  isCompose,
});

export const withText = (file: DraftFile, text: string): DraftFile => ({
  ...file,
  bytes: new TextEncoder().encode(text),
  content: { text },
});

/** The empty Compose file that a user pastes into. */
export const BLANK = fileOf('compose.yml', new Uint8Array(), true);

export const isBlank = ({ content, isCompose }: DraftFile): boolean =>
  isCompose && 'text' in content && content.text.trim() === '';

export const isYaml = (path: string): boolean => /\.ya?ml$/i.test(path);

const baseName = (path: string): string => path.slice(path.lastIndexOf('/') + 1);

const USUAL_NAMES: readonly string[] = [...ORDINARY, ...OVERRIDES];

/** A guess, which the user can override. Not every YAML file is a Compose file: prometheus.yml, for example, is not. */
export const seemsCompose = ({ path, content }: DraftFile): boolean =>
  USUAL_NAMES.includes(path) || (isYaml(path) && 'text' in content && /^(services|include):/m.test(content.text));

/**
 * Given the file names in a folder, returns the Compose files that `swarm stack deploy` would read there without -c.
 */
export function usualIn(names: readonly string[]): string[] {
  const [main, override] = [ORDINARY, OVERRIDES].map((usual) => usual.find((name) => names.includes(name)));
  return main === undefined ? [] : [main, ...(override === undefined ? [] : [override])];
}

/**
 * Sorts Compose files so that overrides come last: "shop.yml" before "shop.prod.yml". Browsers return files in no
 * useful order.
 */
function inReadingOrder(files: readonly DraftFile[]): DraftFile[] {
  const rank = ({ path }: DraftFile): number =>
    USUAL_NAMES.includes(path) ? USUAL_NAMES.indexOf(path) : USUAL_NAMES.length;
  return files.toSorted((a, b) => rank(a) - rank(b) || a.path.length - b.path.length || a.path.localeCompare(b.path));
}

/**
 * Adds picked files, for which the browser gives only the name and no folder. A picked file replaces the existing file
 * of the same name, whatever folder that file is in.
 */
export function withChosen(files: readonly DraftFile[], chosen: readonly DraftFile[], checked?: Checked): DraftFile[] {
  const isWanted = ({ path }: DraftFile): boolean =>
    checked?.wanted.some((one) => one.isRequired && baseName(one.path) === path) ?? false;
  const isCompose = (file: DraftFile): boolean => seemsCompose(file) && !isWanted(file);
  const all = files.filter((file) => !(isBlank(file) && chosen.some(isCompose)));
  for (const file of inReadingOrder(chosen)) {
    const namesakes = isWanted(file) ? [] : all.filter(({ path }) => baseName(path) === file.path);
    const old = all.find(({ path }) => path === file.path) ?? (namesakes.length === 1 ? namesakes[0] : undefined);
    if (old) all[all.indexOf(old)] = { ...file, path: old.path, isCompose: old.isCompose };
    else all.push({ ...file, isCompose: isCompose(file) });
  }
  return all;
}

/**
 * Moves unused files to the paths that the Compose files expect. For example, "password.txt" becomes
 * "secrets/password.txt" if that is the only missing file of this name.
 */
export function withWantedPaths(files: readonly DraftFile[], { used, wanted }: Checked): readonly DraftFile[] {
  const moved = files.map((file) => {
    const [only, other] = wanted.filter(({ path, isRequired }) => isRequired && baseName(path) === file.path);
    return only && !other && !used.includes(file.path) ? { ...file, path: only.path } : file;
  });
  return moved.some((file, index) => file !== files[index]) ? moved : files;
}

/** Swaps a Compose file with the Compose file before it. */
export function withEarlier(files: readonly DraftFile[], file: DraftFile): readonly DraftFile[] {
  const before = files.slice(0, files.indexOf(file)).findLast(({ isCompose }) => isCompose);
  return before ? files.map((one) => (one === before ? file : one === file ? before : one)) : files;
}

/** Returns why files of these sizes exceed the upload limits, or "" if they do not. */
export function whyTooMuch(sizes: readonly number[]): string {
  const { page_upload_bytes_max: bytes, page_upload_files_max: count } = limits;
  const advice = 'For more, use "swarm stack deploy"';
  if (sizes.length > count) return `the web UI accepts at most ${count} files. ${advice}`;
  const sum = sizes.reduce((all, size) => all + size, 0);
  return sum > bytes
    ? `the web UI accepts at most ${bytesText(bytes)} in total, but these files have ${bytesText(sum)}. ${advice}`
    : '';
}

export function base64Of(bytes: Uint8Array): string {
  const SLICE = 0x2000; // the number of arguments of a call is limited
  let binary = '';
  for (let at = 0; at < bytes.length; at += SLICE) binary += String.fromCharCode(...bytes.subarray(at, at + SLICE));
  return btoa(binary);
}
