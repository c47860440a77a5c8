/** Formats an edit of a stack's files as a patch for `git apply`. Pure. */
import { isUtf8 } from 'node:buffer';
import { structuredPatch, type StructuredPatchHunk } from 'diff';
import type { StackEdit } from '../../proto/gen/swarm/v1/StackEdit.js';
import { looksBinary } from '../project/manifest.js';
import { guessFileMode } from '../project/mounted-files.js';
import { hasRedactedLines } from '../variables/sealed-lines.js';
import { isInsideCheckout } from './definition.js';
import type { StackContent } from './edit.js';

/** The content of a file. Undefined if it does not exist. */
export type FileVersion = Buffer | undefined;

export interface FileEdit {
  path: string;
  before: FileVersion;
  after: FileVersion;
}

export interface StackPatch {
  /** A unified diff, with paths that start at the folder of the stack file. "" if no file has changed. */
  text: string;
  /** A sentence for each change that the patch cannot express. */
  warnings: string[];
  /** What the checkout has once the patch is applied. `before` is what it had before any patch. */
  edits: FileEdit[];
}

/** Says what the checkout has of the edit, so that a patch applies after the earlier ones. */
export interface EarlierPatches {
  /** The `edits` of each, the oldest first. */
  edits: readonly FileEdit[];
  /** Chooses among the `versions` that they give a file. By default, the checkout has the last one. */
  findStart?: (file: FileEdit, versions: readonly FileVersion[]) => FileVersion;
}

const CONTEXT_LINES = 3;
/** The time of a diff grows with the square of this. Past it, the patch replaces all lines of the file. */
const CHANGED_LINES_MAX = 1_000;

export const isSameVersion = (a: FileVersion, b: FileVersion): boolean => (a && b ? a.equals(b) : a === b);

/** Leaves out the files whose present content is not stored. */
export const listFileEdits = ({ originals }: StackEdit, { files }: StackContent): FileEdit[] =>
  originals.flatMap(({ path, data, is_missing, is_deleted }) =>
    files.has(path) || is_deleted ? { path, before: is_missing ? undefined : data, after: files.get(path) } : [],
  );

export function createStackPatch(
  edit: StackEdit,
  edited: StackContent,
  { edits: earlier, findStart = (_, versions) => versions.at(-1) }: EarlierPatches = { edits: [] },
): StackPatch {
  const patch: StackPatch = { text: '', warnings: [], edits: [] };
  const warn = (path: string, why: string) =>
    patch.warnings.push(`the patch lacks the change of ${path}, since ${why}`);
  const files = new Map(listFileEdits(edit, edited).map((file) => [file.path, file]));
  for (const { path } of edit.originals) if (!files.has(path)) warn(path, 'its content is not stored');
  // A later edit may have restored the original of a file that an earlier patch has changed.
  for (const [path, data] of edited.files)
    if (earlier.some((file) => file.path === path)) files.getOrInsert(path, { path, before: data, after: data });

  for (const file of files.values()) {
    const { path, before, after } = file;
    // A patch with another original was made before the last deploy from the checkout.
    const applicable = earlier.filter((other) => other.path === path && isSameVersion(other.before, before));
    const start = findStart(file, [before, ...applicable.map((other) => other.after)]);
    if (!isSameVersion(start, after)) {
      const obstacle = findObstacle(path, [start, after]);
      if (obstacle !== undefined) {
        warn(path, obstacle);
        continue;
      }
      patch.text += formatFileDiff(path, start, after);
      if (!start && after && guessFileMode(after) === 0o755)
        patch.warnings.push(`the patch cannot make ${path} executable, so run chmod +x on it`);
    }
    if (!isSameVersion(before, after)) patch.edits.push(file);
  }
  if (edit.variables.length > 0)
    patch.warnings.push(`the patch lacks the changed variables, which belong in .env: ${edit.variables.join(', ')}`);
  return patch;
}

function findObstacle(path: string, sides: readonly FileVersion[]): string | undefined {
  const versions = sides.filter((data) => data !== undefined);
  if (!isInsideCheckout(path)) return "it is outside the stack file's folder";
  if (/\p{Cc}/u.test(path)) return 'its name has a control character';
  if (versions.some((data) => looksBinary(data) || !isUtf8(data))) return 'it is not text in UTF-8';
  if (versions.some((data) => hasRedactedLines(data.toString()))) return 'it has sealed values';
  return versions.every(({ length }) => length === 0) ? 'it is empty' : undefined;
}

/**
 * There is no line "diff --git". With it, git would take the paths from the root of the repository, and in a subfolder
 * skip the files without a word. A tab ends a name with spaces.
 */
function formatFileDiff(path: string, before: FileVersion, after: FileVersion): string {
  const name = path.includes(' ') ? `${path}\t` : path;
  const header = `--- ${before ? `a/${name}` : '/dev/null'}\n+++ ${after ? `b/${name}` : '/dev/null'}\n`;
  const hunks = computeHunks(before?.toString() ?? '', after?.toString() ?? '', CONTEXT_LINES);
  return header + hunks.map(formatHunk).join('');
}

export function computeHunks(before: string, after: string, context: number): StructuredPatchHunk[] {
  const options = { context, maxEditLength: CHANGED_LINES_MAX };
  return structuredPatch('', '', before, after, '', '', options)?.hunks ?? [replaceAllLines(before, after)];
}

/** Each line keeps its line end. */
export const splitLines = (text: string): string[] => text.match(/[^\n]*\n|[^\n]+/g) ?? [];

function replaceAllLines(before: string, after: string): StructuredPatchHunk {
  const [removed, added] = [splitLines(before), splitLines(after)];
  const lines = [...removed.map((line) => `-${line}`), ...added.map((line) => `+${line}`)].flatMap((line) =>
    line.endsWith('\n') ? line.slice(0, -1) : [line, '\\ No newline at end of file'],
  );
  return { oldStart: 1, oldLines: removed.length, newStart: 1, newLines: added.length, lines };
}

function formatHunk({ oldStart, oldLines, newStart, newLines, lines }: StructuredPatchHunk): string {
  // An empty range is named by the line before it.
  const formatRange = (start: number, count: number): string => `${count === 0 ? start - 1 : start},${count}`;
  return `@@ -${formatRange(oldStart, oldLines)} +${formatRange(newStart, newLines)} @@\n${lines.join('\n')}\n`;
}
