/** Formats an edit of a stack's files as a patch for `git apply`. Pure. */
import { isUtf8 } from 'node:buffer';
import { structuredPatch, type StructuredPatchHunk } from 'diff';
import type { StackEdit } from '../../proto/gen/swarm/v1/StackEdit.js';
import { looksBinary } from '../project/manifest.js';
import { hasRedactedLines } from '../variables/sealed-lines.js';
import { isInsideCheckout } from './definition.js';
import type { StackContent } from './edit.js';

export interface StackPatch {
  /** A unified diff, with paths that start at the folder of the stack file. "" if no file has changed. */
  text: string;
  /** A sentence for each change that the patch cannot express. */
  warnings: string[];
}

const CONTEXT_LINES = 3;
/** The time of a diff grows with the square of this. Past it, the patch replaces all lines of the file. */
const CHANGED_LINES_MAX = 1_000;

export function createStackPatch({ originals, variables }: StackEdit, edited: StackContent): StackPatch {
  const patch: StackPatch = { text: '', warnings: [] };
  for (const { path, data: original, is_missing } of originals) {
    const data = edited.files.get(path);
    const obstacle = data ? findObstacle(path, [original, data]) : 'it was deleted, or is no longer stored';
    if (data && obstacle === undefined) patch.text += formatFileDiff(path, is_missing ? undefined : original, data);
    else patch.warnings.push(`the patch lacks the change of ${path}, since ${obstacle}`);
  }
  if (variables.length > 0)
    patch.warnings.push(`the patch lacks the changed variables, which belong in .env: ${variables.join(', ')}`);
  return patch;
}

function findObstacle(path: string, versions: readonly Buffer[]): string | undefined {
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
function formatFileDiff(path: string, original: Buffer | undefined, edited: Buffer): string {
  const [before, after] = [original?.toString() ?? '', edited.toString()];
  const options = { context: CONTEXT_LINES, maxEditLength: CHANGED_LINES_MAX };
  const hunks = structuredPatch('', '', before, after, '', '', options)?.hunks ?? [replaceAllLines(before, after)];
  const name = path.includes(' ') ? `${path}\t` : path;
  const header = `--- ${original ? `a/${name}` : '/dev/null'}\n+++ b/${name}\n`;
  return header + hunks.map(formatHunk).join('');
}

function replaceAllLines(before: string, after: string): StructuredPatchHunk {
  const [removed, added] = [before.match(/[^\n]*\n|[^\n]+/g) ?? [], after.match(/[^\n]*\n|[^\n]+/g) ?? []];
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
