/** Finds out how much of an edit a file of the checkout has, which may have changes of its own too. Pure. */
import type { StructuredPatchHunk } from 'diff';
import { containsChange } from './edit.js';
import { computeHunks, isSameVersion, splitLines, type FileEdit, type FileVersion } from './patch.js';

/**
 * Returns the version from which a patch leads to the edited file. `versions` are the original and the results of earlier
 * edits, and `local` is the checkout's file. No line of `local` gets into the result, so no patch undoes one.
 */
export function findPatchStart(
  { before, after }: FileEdit,
  versions: readonly FileVersion[],
  local: FileVersion,
): FileVersion {
  const candidates = [...versions, after];
  if (candidates.some((version) => isSameVersion(version, local))) return local;
  if (!local) return before;
  const [nearest] = candidates
    .filter((version) => version !== undefined)
    .filter((version) => containsChange(before ?? Buffer.alloc(0), version, local))
    .map((version) => ({ version, hunks: computeHunks(version.toString(), local.toString(), 0) }))
    .sort((a, b) => countLines(a.hunks) - countLines(b.hunks));
  if (!nearest) return before;
  return after ? withSharedHunks(nearest.version, nearest.hunks, after) : nearest.version;
}

const countLines = (hunks: readonly StructuredPatchHunk[]): number => hunks.flatMap(({ lines }) => lines).length;

const identifyHunk = ({ oldStart, lines }: StructuredPatchHunk): string => [oldStart, ...lines].join('\n');

/** An edit that needs no revision replaces the stored files, so the checkout may have a version that is no longer known. */
function withSharedHunks(version: Buffer, localHunks: readonly StructuredPatchHunk[], edited: Buffer): Buffer {
  const local = new Set(localHunks.map(identifyHunk));
  const shared = computeHunks(version.toString(), edited.toString(), 0).filter((hunk) => local.has(identifyHunk(hunk)));
  if (shared.length === 0) return version;
  const [lines, editedLines] = [splitLines(version.toString()), splitLines(edited.toString())];
  for (const { oldStart, oldLines, newStart, newLines } of shared.toReversed())
    lines.splice(oldStart - 1, oldLines, editedLines.slice(newStart - 1, newStart - 1 + newLines).join(''));
  return Buffer.from(lines.join(''));
}
