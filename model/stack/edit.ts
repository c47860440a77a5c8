/** Records what edits in the web UI have changed in a stack's files, and tells whether a checkout has that too. Pure. */
import type { StackEdit } from '../../proto/gen/swarm/v1/StackEdit.js';
import { decodeStoredText } from '../stored-text.js';

export interface StackContent {
  /** By path, as in `StackFiles.files`. */
  files: ReadonlyMap<string, Buffer>;
  variables: Readonly<Record<string, string>>;
}

type FileList = readonly { path: string; data: Buffer }[];

export const toStackContent = (
  { files, variables }: { files: FileList; variables: StackContent['variables'] },
  mountedFiles: FileList = [],
): StackContent => ({ files: new Map([...mountedFiles, ...files].map(({ path, data }) => [path, data])), variables });

/**
 * Adds the step from `before` to `after` to the `earlier` edits, which have led to `before`. `deleted`: the paths that
 * are missing in `after` because the user has deleted them.
 */
export function recordEdit(
  before: StackContent,
  after: StackContent,
  author: string,
  earlier: StackEdit | null = null,
  deleted: readonly string[] = [],
): StackEdit {
  const deletedEarlier = (earlier?.originals ?? []).flatMap(({ path }) => (before.files.has(path) ? [] : path));
  const originals = [...new Set([...after.files.keys(), ...deleted, ...deletedEarlier])].flatMap((path) => {
    const data = after.files.get(path);
    const original = earlier?.originals.find((file) => file.path === path) ?? {
      path,
      data: before.files.get(path) ?? Buffer.alloc(0),
      is_missing: !before.files.has(path),
      is_deleted: false,
    };
    const is_deleted = !data && (original.is_deleted || deleted.includes(path));
    // A file that was added and deleted stays recorded, since a patch may have brought it into the checkout.
    const isSame = data ? !original.is_missing && original.data.equals(data) : original.is_missing && !is_deleted;
    return isSame ? [] : { ...original, is_deleted };
  });
  const variables = Object.keys({ ...before.variables, ...after.variables }).filter(
    (name) => before.variables[name] !== after.variables[name],
  );
  return { originals, variables: [...new Set([...(earlier?.variables ?? []), ...variables])].sort(), author };
}

/** A file that was added and deleted again is no change. */
export const listChangedFiles = ({ originals }: StackEdit): StackEdit['originals'] =>
  originals.filter(({ is_missing, is_deleted }) => !(is_missing && is_deleted));

/** Returns the paths of the files, and the names of the variables, whose edit `next` lacks. */
export function listLostEdits(edit: StackEdit, edited: StackContent, next: StackContent): string[] {
  const lostFiles = edit.originals.filter(({ path, data: original, is_deleted }) => {
    if (is_deleted) return next.files.has(path);
    const [editedData, nextData] = [edited.files.get(path), next.files.get(path)];
    return editedData !== undefined && !(nextData && containsChange(original, editedData, nextData));
  });
  const lostVariables = edit.variables.filter((name) => edited.variables[name] !== next.variables[name]);
  return [...lostFiles.map(({ path }) => path), ...lostVariables];
}

/**
 * Whether `candidate` has the change from `original` to `edited`, whatever else has changed in it. As in a patch, a line
 * is recognized by its neighbours. Unlike a diff, this takes linear time, so managers can run it.
 */
export function containsChange(original: Buffer, edited: Buffer, candidate: Buffer): boolean {
  if (candidate.equals(edited)) return true;
  const [before, after, actual] = [original, edited, candidate].map(countLinesInContext);
  if (!before || !after || !actual) return false;
  return [...before.keys(), ...after.keys()].every((line) => {
    const [was = 0, wanted = 0, is = 0] = [before, after, actual].map((counts) => counts.get(line));
    return wanted === was || (wanted > was ? is >= wanted : is <= wanted);
  });
}

/** Counts each line together with the lines before and after it. Returns undefined if the data is not text. */
function countLinesInContext(data: Buffer): Map<string, number> | undefined {
  const decoded = decodeStoredText(data);
  if ('error' in decoded) return undefined;
  const lines = decoded.text.trimEnd().split('\n');
  const counts = new Map<string, number>();
  for (const [index, line] of lines.entries()) {
    const key = [lines[index - 1], line, lines[index + 1]].join('\n');
    counts.set(key, (counts.get(key) ?? 0) + 1);
  }
  return counts;
}
