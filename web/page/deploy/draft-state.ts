/**
 * The life of a draft: what is unsaved, and against which files of the stack. Pure.
 *
 * A draft is `saved` while its content is what the stack has, and then follows the stack's files. A deploy saves it
 * only by succeeding, since a rollback takes the files of a failed one away. Nothing replaces any other draft unasked.
 */
import type { EditableStack, SubmittedDeploy } from '../../protocol/deploy.js';
import type { StackRevisionSummary } from '../../protocol/stacks.js';
import { BLANK_FILE, createDraftFile, fromBase64, hasSameBytes, isBlank, isEdited, type DraftFile } from './files.js';
import type { LocalFolder } from './folder.js';

export interface DraftContent {
  files: readonly DraftFile[];
  variables: string;
  name: string;
  /** The files that the user has removed. */
  deleted: readonly DraftFile[];
  /** The folders that give the files that the Compose files refer to or mount, the latest first. */
  folders: readonly LocalFolder[];
  /** The one of `folders` that the Compose files came from. */
  checkout?: LocalFolder | undefined;
}

export interface Draft {
  content: DraftContent;
  /** The stack's files, as this draft last knew them. */
  saved: DraftContent;
  /** The id of the stored files that the draft is an edit of. Undefined if the user has brought the files. */
  base?: string | undefined;
  /** The ids of the stored files that the draft has opened or deployed. A rollback among them brings nothing new. */
  knownIds: readonly string[];
  origin: Omit<EditableStack, 'upload'>;
  /** The last deploy of the draft, until it succeeds. */
  submission?: { content: DraftContent; stack: string; revision: number; hasFailed: boolean } | undefined;
}

/** `deploying`: the managers have the content, but it is not known yet whether it stays. */
export type DraftStatus = 'saved' | 'deploying' | 'unsaved';

export function createDraft(name: string): Draft {
  const content = { files: [BLANK_FILE], variables: '', name, deleted: [], folders: [] };
  const origin = { mounted: [], omittedMounts: [], hostMounts: [], edited: [], readsEnvFile: true };
  return { content, saved: content, knownIds: [], origin };
}

const hasSameItems = <Item>(a: readonly Item[], b: readonly Item[], isSame: (a: Item, b: Item) => boolean): boolean =>
  a.length === b.length && a.every((item, index) => b[index] !== undefined && isSame(item, b[index]));

const isSameFile = (a: DraftFile, b: DraftFile): boolean =>
  a.path === b.path && a.isCompose === b.isCompose && (hasSameBytes(a.bytes, b.bytes) || (isBlank(a) && isBlank(b)));

const isSameContent = (a: DraftContent, b: DraftContent): boolean =>
  a.variables === b.variables &&
  hasSameItems(a.files, b.files, isSameFile) &&
  hasSameItems(a.folders, b.folders, Object.is) &&
  (a.folders.length === 0 || hasSameItems(a.deleted, b.deleted, Object.is));

export function getDraftStatus({ content, saved, submission }: Draft): DraftStatus {
  if (submission && isSameContent(content, submission.content)) return submission.hasFailed ? 'unsaved' : 'deploying';
  return isSameContent(content, saved) ? 'saved' : 'unsaved';
}

const toContent = ({ upload }: EditableStack): DraftContent => ({
  files: upload.files.map(({ path, data }) => ({
    ...createDraftFile(path, fromBase64(data), upload.compose.includes(path)),
    source: 'stack',
  })),
  variables: upload.variables,
  name: upload.name,
  deleted: [],
  folders: [],
});

/** Whether somebody else has changed the stack's files since the draft knew them. */
export const isBehind = ({ knownIds }: Draft, { upload }: EditableStack): boolean =>
  !knownIds.includes(upload.base ?? '');

/** Takes note of the files that the stack has now. Null: none are stored. */
export function withStoredFiles(draft: Draft, stack: string, stored: EditableStack | null): Draft {
  const isSaved = getDraftStatus(draft) === 'saved';
  if (!stored) {
    const empty = createDraft(stack);
    return isSaved ? empty : { ...empty, content: draft.content, submission: draft.submission };
  }
  const { upload, ...origin } = stored;
  const saved = toContent(stored);
  if (isSaved) return { content: saved, saved, base: upload.base, knownIds: [upload.base ?? ''], origin };
  return isBehind(draft, stored) || draft.base === undefined ? draft : { ...draft, saved, base: upload.base, origin };
}

/** Makes the files of another revision the draft's content. */
export function withRevisionFiles(draft: Draft, files: EditableStack): Draft {
  const deleted = draft.saved.files.filter(
    ({ path }) => draft.origin.mounted.includes(path) && !files.mounted.includes(path),
  );
  return { ...draft, content: { ...toContent(files), deleted }, submission: undefined };
}

/** `content` is what was sent. The user may have typed on since. */
export function withSubmission(draft: Draft, content: DraftContent, { stack, revision, base }: SubmittedDeploy): Draft {
  if (base === '') return draft;
  const known = { ...draft, base: draft.base && base, knownIds: [...draft.knownIds, base] };
  return revision === 0
    ? { ...known, saved: content, submission: undefined }
    : { ...known, submission: { content, stack, revision, hasFailed: false } };
}

/** Takes note of how the draft's deploy has ended. */
export function withOutcome(draft: Draft, revisions: readonly Pick<StackRevisionSummary, 'number' | 'state'>[]): Draft {
  const { submission } = draft;
  const state = revisions.find(({ number }) => number === submission?.revision)?.state;
  if (!submission || state === undefined || state === 'applying' || state === 'converging') return draft;
  return state === 'succeeded' || state === 'untried'
    ? { ...draft, saved: submission.content, submission: undefined }
    : { ...draft, submission: { ...submission, hasFailed: true } };
}

/**
 * Once the form for a new stack has deployed its draft, that is the draft of this stack. Returns the drafts without it in
 * the form, whose next files would otherwise get its name.
 */
export function withFormHandedOver(drafts: ReadonlyMap<string, Draft>): ReadonlyMap<string, Draft> {
  const form = drafts.get('');
  const stack = form?.submission?.stack;
  if (!form || stack === undefined || drafts.has(stack)) return drafts;
  const others = [...drafts].filter(([key]) => key !== '');
  return new Map(others).set(stack, { ...form, content: { ...form.content, name: stack } });
}

/** Returns the draft without its changes. `stack` is "" for the form of a new stack. */
export const withoutChanges = (draft: Draft, stack: string): Draft =>
  draft.base === undefined ? createDraft(stack) : { ...draft, content: draft.saved, submission: undefined };

/** Names what the user has typed into `draft`, and what neither `next` nor a working version of the stack has. */
export function listDiscardedEdits(draft: Draft, next: DraftContent): string[] {
  if (getDraftStatus(draft) === 'saved') return [];
  const { content, saved, submission } = draft;
  // Until its rollback, the stack has the files of a failed deploy.
  const keepers = submission ? [next] : [next, saved];
  const isKept = (file: DraftFile): boolean =>
    keepers.some(({ files }) => files.some(({ path, bytes }) => path === file.path && hasSameBytes(bytes, file.bytes)));
  const keptLines = new Set(['', ...[next, saved].flatMap(({ variables }) => variables.split('\n'))]);
  return [
    ...content.files.flatMap((file) => (isEdited(file) && !isKept(file) ? file.path : [])),
    ...(content.variables.split('\n').every((line) => keptLines.has(line)) ? [] : ['the variables']),
  ];
}

const findVariableName = (line: string): string | undefined => /^\s*(?:export\s+)?([\w.-]+)\s*[=:]/.exec(line)?.[1];

/**
 * The field Variables overrides `.env`, and in an edit it has the deployed values. So those give way to a `.env` that
 * the user brings. Lines that the user has typed stay.
 */
export function withFiles({ content, saved, origin }: Draft, files: readonly DraftFile[]): DraftContent {
  const envFile = files.find(({ path, source }) => path === '.env' && source !== 'stack')?.content;
  if (!envFile || !('text' in envFile) || !origin.readsEnvFile) return { ...content, files };
  const names = new Set(envFile.text.split('\n').flatMap((line) => findVariableName(line) ?? []));
  const deployedLines = saved.variables.split('\n');
  const givesWay = (line: string): boolean => deployedLines.includes(line) && names.has(findVariableName(line) ?? '');
  const lines = content.variables.split('\n').filter((line) => !givesWay(line));
  return { ...content, files, variables: lines.join('\n') };
}
