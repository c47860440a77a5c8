/** Converts a stack's stored files for the editor, and compares what comes back with them. Pure. */
import { formatBytes } from '../../../lib/format.js';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { isWithin } from '../../../lib/relative-paths.js';
import { isEnvFile, looksBinary } from '../../../model/project/manifest.js';
import { hasPrivateKey, isSmallTextFile } from '../../../model/project/mounted-files.js';
import { findDeploySources } from '../../../model/revision/sources.js';
import { getRevisionDisplayState, listRevisionsSinceRemoval } from '../../../model/revision/stack-history.js';
import { fitsStackFilesLimit } from '../../../model/stack/definition.js';
import { listChangedFiles, recordEdit, type StackContent } from '../../../model/stack/edit.js';
import { decodeStoredText } from '../../../model/stored-text.js';
import { DEFAULT_ENV_FILE } from '../../../model/variables/names.js';
import type { StackEdit } from '../../../proto/gen/swarm/v1/StackEdit.js';
import type { StackFiles } from '../../../proto/gen/swarm/v1/StackFiles.js';
import type { Service, StackRevision } from '../../../proto/types.js';
import type { FileChange } from '../../../client/stack/edited-mounts.js';
import type { StoredStackFiles } from '../../../client/stack/stored-files.js';
import { listOwnVariables } from '../../../stackfiles/capture.js';
import { getSubpath } from '../../../stackfiles/project-files/paths.js';
import { parseDotenv } from '../../../stackfiles/variables/dotenv.js';
import type { EditableStack, StackUpload, UndoneEdit, UploadCheckResult } from '../../protocol/deploy.js';
import { computeBasis } from '../actions/basis.js';
import type { ValidUpload } from './read-upload.js';
import { formatVariablesField } from './variables-field.js';

/** A deploy may change mounted files and keep the definition. */
export const identifyStoredFiles = ({ definition, mountedFiles }: StoredStackFiles): string =>
  computeBasis([definition.id, mountedFiles.map(({ path, data }) => [path, data.toString('base64')])]);

export function toEditableStack(stored: StoredStackFiles, services: readonly Service[]): EditableStack {
  const { definition, content, omittedMounts, edit } = stored;
  const mounted = listMountedPaths(stored);
  const paths = [...definition.files.files.map(({ path }) => path), ...mounted];
  return {
    upload: {
      files: paths.map((path) => ({ path, data: content.files.get(path)?.toString('base64') ?? '' })),
      compose: definition.files.compose_files,
      variables: formatVariablesField(content.variables),
      name: definition.stack,
      base: identifyStoredFiles(stored),
    },
    mounted,
    omittedMounts,
    hostMounts: listHostMounts(definition.files.folder, services),
    edited: edit ? [...listChangedFiles(edit).map(({ path }) => path), ...edit.variables] : [],
    readsEnvFile: !definition.files.ignores_env_file,
  };
}

/** Returns the last deploy of the stack if it came from the web UI, went wrong, and a rollback has taken its files away. */
export function findUndoneEdit(history: readonly StackRevision[]): UndoneEdit | undefined {
  const revisions = listRevisionsSinceRemoval(history);
  const last = revisions.findLast(({ cause }) => cause === 'deployed');
  if (!last?.sources?.is_from_web_ui || getRevisionDisplayState(last) === 'succeeded') return undefined;
  const isUndone = ![findDeploySources(revisions)?.definition_id, ''].includes(last.sources.definition_id);
  return isUndone ? { revision: last.number, author: last.author } : undefined;
}

function listHostMounts(folder: string, services: readonly Service[]): string[] {
  const sources = services
    .flatMap(({ spec }) => spec.task_template.container_spec.mounts)
    .flatMap(({ type, source }) => (type === 'bind' && getSubpath(folder, source) !== undefined ? source : []));
  return [...new Set(sources)].sort();
}

/** Leaves out the mounted files that the Compose files read too. */
function listMountedPaths({ definition, mountedFiles }: StoredStackFiles): string[] {
  const paths = mountedFiles.map(({ path }) => path);
  const own = definition.files.files.map(({ path }) => path);
  return paths.filter((path) => !own.includes(path)).slice(0, limits.page_upload_files_max - own.length);
}

export interface UploadEdit {
  content: StackContent;
  /** The paths and the names of variables that differ from the stored ones. */
  changed: { name: string; kind: 'file' | 'variable'; verb: 'create' | 'update' | 'remove' }[];
  /** How an edit changes the mounts that it does not send whole. */
  fileChanges: FileChange[];
  /** Includes the earlier edits, if they are known. */
  record: StackEdit;
  /** Whether `record` has all that the files' origin lacks. */
  isRecordComplete: boolean;
  /** The paths of new or changed files that an edit has no use for. */
  leftOut: string[];
}

const NO_CONTENT: StackContent = { files: new Map(), variables: {} };

/** Whether a file is sent as the user's disk has it, apart from its `original`. */
export const isFromFolder = ({ isCheckout, folders = [] }: StackUpload, path: string): boolean =>
  isCheckout === true || folders.some((folder) => isWithin(path, folder));

/** `stored` is set for an edit. Throws PAGE_STACK_TOO_LARGE. */
export function compareUpload(
  stored: StoredStackFiles | undefined,
  upload: StackUpload,
  read: Pick<ValidUpload, 'stackFiles' | 'env'> & Pick<UploadCheckResult, 'used' | 'mounts'>,
  author: string,
): UploadEdit {
  const { used, stackFiles, env } = read;
  const before = stored?.content ?? NO_CONTENT;
  const uploaded = new Map(upload.files.map(({ path, data }) => [path, Buffer.from(data, 'base64')]));
  const isOnlyMounted = (path: string): boolean =>
    !used.includes(path) && read.mounts.some((mount) => isWithin(path, mount.path));
  // An env file has values that the stack may never have seen, so no patch may delete it.
  const deleted = (upload.deleted ?? []).filter((path) => !uploaded.has(path) && !isEnvFile(path));
  const { kept, added } = compareMountedFiles(stored, upload, { uploaded, deleted }, isOnlyMounted);
  const editedOnDisk = upload.files.filter(
    ({ path, original }) => original !== undefined && isFromFolder(upload, path),
  );
  // Neither a secret nor the unused rest of `.env` may reach the record, or a patch.
  const isRecorded = ([path, data]: [string, Buffer]): boolean => {
    if (isOnlyMounted(path))
      return (added.has(path) || editedOnDisk.some((file) => file.path === path)) && isShownInEditor(path, data);
    if (!used.includes(path)) return false;
    return stackFiles
      ? stackFiles.files.some((file) => file.path === path && (path !== DEFAULT_ENV_FILE || file.data.length > 0))
      : before.files.has(path) || upload.compose.includes(path);
  };
  const content: StackContent = {
    files: new Map([...kept, ...[...uploaded].filter(isRecorded)]),
    variables: stackFiles ? listOwnVariables(stackFiles) : Object.fromEntries(env),
  };
  const step = recordEdit(
    before,
    content,
    author,
    null,
    deleted.filter((path) => !isFromFolder(upload, path)),
  );
  const deletedOnRecord = deleted.filter((path) => {
    if (!isFromFolder(upload, path)) return true;
    const { data } = upload.deletedFromDisk?.find((file) => file.path === path) ?? {};
    const isKnown = isOnlyMounted(path) || before.files.has(path);
    return data !== undefined && isKnown && isShownInEditor(path, Buffer.from(data, 'base64'));
  });
  // The record has no content for these, but it tells that a deploy from the checkout may undo something.
  const unstored = [...added.keys(), ...editedOnDisk.map(({ path }) => path), ...deleted].filter((path) => {
    const isNeeded = isOnlyMounted(path) || (used.includes(path) && path !== DEFAULT_ENV_FILE);
    return isNeeded && !content.files.has(path) && !deletedOnRecord.includes(path);
  });
  const fileChanges = step.originals.flatMap(({ path, data, is_missing }) =>
    is_missing || isFromFolder(upload, path) ? [] : { path, before: data, after: content.files.get(path) },
  );
  return {
    content,
    changed: stored ? listChanges(step) : [],
    fileChanges: [...fileChanges, ...[...added].map(([path, after]) => ({ path, before: undefined, after }))],
    record:
      stored || upload.isCheckout
        ? recordSinceOrigin(stored, upload, { content, deleted: deletedOnRecord, unstored, env }, author)
        : { originals: [], variables: [], author },
    isRecordComplete: stored?.edit !== null || upload.isCheckout === true,
    leftOut: [...uploaded].flatMap(([path, data]) => {
      const isSent = used.includes(path) || kept.has(path) || added.has(path) || isFromFolder(upload, path);
      return !stored || isSent || before.files.get(path)?.equals(data) ? [] : path;
    }),
  };
}

const isShownInEditor = (path: string, data: Buffer): boolean =>
  isSmallTextFile(path, { size: data.length, isBinary: looksBinary(data) }) && !hasPrivateKey(data);

function compareMountedFiles(
  stored: StoredStackFiles | undefined,
  upload: StackUpload,
  { uploaded, deleted }: { uploaded: ReadonlyMap<string, Buffer>; deleted: readonly string[] },
  isOnlyMounted: (path: string) => boolean,
): { kept: Map<string, Buffer>; added: Map<string, Buffer> } {
  const shown = (stored?.mountedFiles ?? []).filter(({ path }) => !isFromFolder(upload, path));
  const kept = new Map(
    shown.flatMap(({ path, data }) => (deleted.includes(path) ? [] : [[path, uploaded.get(path) ?? data] as const])),
  );
  const [tooLarge] = [...kept].find(([, { length }]) => length > limits.mounted_file_bytes_max) ?? [];
  if (tooLarge !== undefined)
    throw swarmError('PAGE_STACK_TOO_LARGE', {
      why: `the mounted file ${tooLarge} has more than ${formatBytes(limits.mounted_file_bytes_max)}`,
    });
  // Where the editor does not show the files, a new one might replace one that the user has never seen.
  const isNew = (path: string): boolean =>
    stored !== undefined &&
    !isFromFolder(upload, path) &&
    !stored.content.files.has(path) &&
    !stored.omittedMounts.some((omitted) => isWithin(path, omitted));
  return { kept, added: new Map([...uploaded].filter(([path]) => isOnlyMounted(path) && isNew(path))) };
}

const listChanges = (step: StackEdit): UploadEdit['changed'] => [
  ...listChangedFiles(step).map(({ path: name, is_missing, is_deleted }) => {
    const verb = is_missing ? 'create' : is_deleted ? 'remove' : 'update';
    return { name, kind: 'file', verb } as const;
  }),
  ...step.variables.map((name) => ({ name, kind: 'variable', verb: 'update' }) as const),
];

/** A folder is a checkout, so the record of its files starts again at what the user's disk has. */
function recordSinceOrigin(
  stored: StoredStackFiles | undefined,
  upload: StackUpload,
  {
    content,
    deleted,
    unstored,
    env,
  }: { content: StackContent; deleted: string[]; unstored: string[] } & Pick<ValidUpload, 'env'>,
  author: string,
): StackEdit {
  const { files, variables } = stored?.content ?? NO_CONTENT;
  const onDisk = [...upload.files, ...(upload.deletedFromDisk ?? [])].flatMap(({ path, data, original = data }) =>
    isFromFolder(upload, path) && original !== null ? [[path, Buffer.from(original, 'base64')] as const] : [],
  );
  const origin = new Map([...[...files].filter(([path]) => !isFromFolder(upload, path)), ...onDisk]);
  const earlier = stored?.edit && {
    ...stored.edit,
    originals: stored.edit.originals.filter(({ path }) => !isFromFolder(upload, path)),
  };
  const record = recordEdit({ files: origin, variables }, content, author, earlier, deleted);
  const originals = [
    ...record.originals.filter(({ path }) => !unstored.includes(path)),
    ...[...new Set(unstored)].map((path) => ({ path, data: Buffer.alloc(0), is_missing: false, is_deleted: false })),
  ];
  if (!upload.isCheckout) return { ...record, originals };
  const typed = record.variables.filter((name) => env.has(name));
  const envFile = upload.files.find(({ path }) => path === DEFAULT_ENV_FILE);
  const inEnvFile = content.files.has(DEFAULT_ENV_FILE)
    ? []
    : listChangedVariables(origin.get(DEFAULT_ENV_FILE), envFile && Buffer.from(envFile.data, 'base64'));
  return { ...record, originals, variables: [...new Set([...typed, ...inEnvFile])].sort() };
}

/** Compares two versions of an env file. */
function listChangedVariables(...versions: [Buffer | undefined, Buffer | undefined]): string[] {
  const [before = {}, after = {}] = versions.map((data) => {
    const decoded = decodeStoredText(data ?? Buffer.alloc(0));
    return Object.fromEntries(parseDotenv('text' in decoded ? decoded.text : '', {}).variables);
  });
  return Object.keys({ ...before, ...after }).filter((name) => before[name] !== after[name]);
}

/** Without a record of the earlier edits, the new one would pass for all that a checkout lacks. */
export function withEditRecord(
  stackFiles: StackFiles | undefined,
  { record, isRecordComplete }: UploadEdit,
): { stackFiles: StackFiles | undefined; warnings: string[] } {
  if (!stackFiles || !isRecordComplete) return { stackFiles, warnings: [] };
  const recorded = { ...stackFiles, edit: record };
  if (fitsStackFilesLimit(recorded)) return { stackFiles: recorded, warnings: [] };
  return { stackFiles, warnings: ['the files are too large to keep their originals too. Download the patch now'] };
}
