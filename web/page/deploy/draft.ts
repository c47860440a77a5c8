/**
 * The draft of a deploy: the files, variables and options that the user has entered. It survives navigation to other
 * views, but is kept only in the tab's memory, since it may contain secrets. Each stack has its own draft, and so has
 * the form for a new stack: otherwise one stack's name and options would apply to the files of another.
 */
import { batch, computed, effect, signal, type Signal } from '@preact/signals';
import type { Cancel, Millis } from '../../../lib/clock.js';
import type { EditableStack, UploadCheckResult, UploadLocation, StackUpload } from '../../protocol/deploy.js';
import { followCall } from '../link/calls.js';
import { hasRole } from '../link/connection.js';
import { clock } from '../link/time.js';
import {
  createDraftFile,
  fromBase64,
  toBase64,
  BLANK_FILE,
  isBlank,
  findUploadLimitError,
  withExpectedPaths,
  type DraftFile,
} from './files.js';
import type { LocalFolder } from './folder.js';

const CHECK_DEBOUNCE_MS: Millis = 350;

const NO_ORIGIN = { mounted: [], omittedMounts: [], hostMounts: [], edited: [] };

export const files = signal<readonly DraftFile[]>([BLANK_FILE]);
export const name = signal('');
export const variables = signal('');
/** The id of the stored files that the draft is an edit of. Undefined if the user has brought the files. */
export const base = signal<string | undefined>(undefined);
/** What the stored files that the draft is an edit of say about the stack's mounts and earlier edits. */
export const origin = signal<Omit<EditableStack, 'upload'>>(NO_ORIGIN);
export const prune = signal(false);
export const rollbackOnFailure = signal(false);
export const skipBackup = signal(false);
/** The folders that are searched for files that the Compose files refer to. */
export const folders = signal<readonly LocalFolder[]>([]);
/** Why the files that the user last dropped or picked were not added. "" if they were. */
export const importError = signal('');

/** The file that is open in the editor, and the location in it that the user has jumped to. */
export const editorTarget = signal<{ path: string; place?: UploadLocation }>({ path: '' });
export const openFile = computed(
  () => files.value.find(({ path }) => path === editorTarget.value.path) ?? files.value[0] ?? BLANK_FILE,
);

export const isEmpty = computed(() => files.value.every(isBlank));

/** Why the draft cannot be sent to the server for a check. "" if it can. */
export const inputError = computed(() => {
  if (isEmpty.value) return '';
  if (!files.value.some((file) => file.isCompose && !isBlank(file)))
    return 'a Compose file is missing: paste or add one';
  return findUploadLimitError(files.value.map(({ bytes }) => bytes.length));
});

/** Identifies the draft's current content. It is recomputed on every keystroke, so it holds no encoded files. */
const version = computed(() => ({ files: files.value, variables: variables.value, name: name.value }));

/** The content that the managers have too, so that nothing is lost if the draft is replaced. */
const savedContent = signal<{ files: readonly DraftFile[]; variables: string } | undefined>(undefined);
export const hasChanges = computed(
  () =>
    !isEmpty.value && (files.value !== savedContent.value?.files || variables.value !== savedContent.value.variables),
);

export function buildUpload(): StackUpload {
  const baseId = base.peek();
  return {
    files: files.peek().map(({ path, bytes }) => ({ path, data: toBase64(bytes) })),
    compose: files.peek().flatMap(({ path, isCompose }) => (isCompose ? [path] : [])),
    variables: variables.peek(),
    name: name.peek(),
    ...(baseId !== undefined && { base: baseId }),
  };
}

/**
 * The result of the server's last check: `checked`, whose `remarks` are the errors and warnings, or the `failure` of
 * the call. `of` is the `version` that was checked. The result stays while the next check runs, so that nothing
 * flickers.
 */
export const lastCheck = signal<{ of: unknown; checked?: UploadCheckResult; failure?: string } | undefined>(undefined);
export const isChecking = computed(
  () => !isEmpty.value && inputError.value === '' && lastCheck.value?.of !== version.value,
);

/** Whether the current draft has been checked, has a stack name and no errors, and so can be deployed. */
export const isReady = computed(() => {
  const { of: checkedVersion, checked } = lastCheck.value ?? {};
  return (
    checkedVersion === version.value && !!checked?.name && checked.remarks.every(({ severity }) => severity !== 'error')
  );
});

/**
 * Asks the server to check the draft after each change, including a change of `folders`. `addMissingFiles` adds the
 * missing files that it can find.
 */
export function checkOnChange(addMissingFiles: (checked: UploadCheckResult) => Promise<void>): Cancel {
  return effect(() => {
    const [checkedVersion] = [version.value, folders.value];
    if (isEmpty.value || inputError.value !== '') return void (lastCheck.value = undefined);
    let cancel = clock.after(CHECK_DEBOUNCE_MS, () => {
      const handleResult = async (checked: UploadCheckResult): Promise<void> => {
        files.value = withExpectedPaths(files.value, { ...checked, used: [...checked.used, ...origin.value.mounted] });
        if (checkedVersion === version.value) await addMissingFiles(checked);
        // If files were added in the meantime, the result is already outdated and is not shown.
        if (checkedVersion === version.value) lastCheck.value = { of: checkedVersion, checked };
      };
      cancel = followCall('deploy.check', buildUpload, {
        onItem: (checked) => void handleResult(checked),
        onEnd: (failure) => failure && (lastCheck.value = { of: checkedVersion, failure: failure.message }),
      });
    });
    return () => cancel();
  });
}

export function replaceFile(old: DraftFile, next: DraftFile): void {
  files.value = files.value.map((file) => (file.path === old.path ? next : file));
}

export function removeFile({ path }: DraftFile): void {
  const remaining = files.value.filter((file) => file.path !== path);
  files.value = remaining.length > 0 ? remaining : [BLANK_FILE];
}

/** Replaces the draft with the stored files of a stack. */
export function load({ upload, ...details }: EditableStack): void {
  batch(() => {
    clear();
    files.value = upload.files.map(({ path, data }) =>
      createDraftFile(path, fromBase64(data), upload.compose.includes(path)),
    );
    variables.value = upload.variables;
    name.value = upload.name;
    base.value = upload.base;
    origin.value = details;
    editorTarget.value = { path: '' };
    savedContent.value = { files: files.value, variables: variables.value };
  });
}

/**
 * Notes that a deploy has stored the draft under this id, so that the next edit starts from there. If the deploy may
 * roll back, the draft still counts as changed, since the earlier files would otherwise replace it unasked.
 */
export function markStored(stack: string, id: string, { mayRollBack }: { mayRollBack: boolean }): void {
  openStack = stack;
  if (id === '') return;
  if (base.value !== undefined) base.value = id;
  if (!mayRollBack) savedContent.value = { files: files.value, variables: variables.value };
}

export function clear(): void {
  batch(() => {
    files.value = [BLANK_FILE];
    folders.value = [];
    origin.value = NO_ORIGIN;
    name.value = variables.value = importError.value = '';
    prune.value = rollbackOnFailure.value = skipBackup.value = false;
    base.value = savedContent.value = lastCheck.value = undefined;
  });
}

/** The stack whose draft is open. "" for the form of a new stack. */
let openStack = '';
/** The other drafts that have changes, by their stacks. Each is a function that makes it the open draft again. */
const closedDrafts = signal<ReadonlyMap<string, () => void>>(new Map());

/** Opens the draft of a stack, or with "" that of a new stack. It is empty unless the user has left changes in it. */
export function open(stack: string): void {
  const drafts = new Map(closedDrafts.value);
  if (hasChanges.value) drafts.set(openStack, captureDraft());
  batch(() => {
    clear();
    drafts.get(stack)?.();
    drafts.delete(stack);
    closedDrafts.value = drafts;
  });
  openStack = stack;
}

function captureDraft(): () => void {
  const fields: Signal<unknown>[] = [
    files,
    folders,
    origin,
    name,
    variables,
    prune,
    rollbackOnFailure,
    skipBackup,
    base,
    savedContent,
    editorTarget,
  ];
  const values = fields.map((field) => field.value);
  return () => fields.forEach((field, index) => (field.value = values[index]));
}

// Clear the drafts when the user loses the role `deploy`, as on sign-out, so that the next user of this tab cannot see
// them.
effect(() => {
  if (hasRole('deploy')) return;
  clear();
  closedDrafts.value = new Map();
});

// The draft is only in memory, so have the browser ask before a reload discards it.
effect(() => {
  if (!hasChanges.value && closedDrafts.value.size === 0) return undefined;
  const warn = (event: BeforeUnloadEvent): void => event.preventDefault();
  addEventListener('beforeunload', warn);
  return () => removeEventListener('beforeunload', warn);
});
