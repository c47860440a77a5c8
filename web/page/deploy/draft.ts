/**
 * The draft of a deploy: the files, variables and options that the user has entered. It survives navigation to other
 * views, but is kept only in the tab's memory, since it may contain secrets. Each stack has its own draft, and so has
 * the form for a new stack: otherwise one stack's name and options would apply to the files of another. draft-state.ts
 * has the rules.
 */
import { batch, computed, effect, signal } from '@preact/signals';
import type { Cancel, Millis } from '../../../lib/clock.js';
import { releaseLimits } from '../../../lib/limits/releases.js';
import { isWithin } from '../../../lib/relative-paths.js';
import type { StackUpload, UploadCheckResult, UploadLocation } from '../../protocol/deploy.js';
import { followCall } from '../link/calls.js';
import { hasRole } from '../link/connection.js';
import { clock } from '../link/time.js';
import {
  createDraft,
  getDraftStatus,
  listDiscardedEdits,
  withFiles,
  withFormHandedOver,
  withOutcome,
  withoutChanges,
  type Draft,
  type DraftContent,
} from './draft-state.js';
import {
  BLANK_FILE,
  findUploadLimitError,
  isBlank,
  listMountedFolders,
  measureFile,
  toBase64,
  toUploadedFile,
  type DraftFile,
} from './files.js';
import { NO_MOUNTED_FILES, type MountedFiles } from './mounted-files.js';

const CHECK_DEBOUNCE_MS: Millis = 350;
const NO_OPTIONS = { prune: false, rollbackOnFailure: false, skipBackup: false };
export type DraftOptions = typeof NO_OPTIONS;

/** The stack whose draft is open. "" for the form of a new stack. */
export const openStack = signal('');
const drafts = signal<ReadonlyMap<string, Draft>>(new Map());
const optionsByStack = signal<ReadonlyMap<string, DraftOptions>>(new Map());

/** Counts the deploys from this tab. One that needs no revision changes the stored files too. */
export const deployCount = signal(0);

export const current = computed(() => drafts.value.get(openStack.value) ?? createDraft(openStack.value));
export const status = computed(() => getDraftStatus(current.value));
export const files = computed(() => current.value.content.files);
export const name = computed(() => current.value.content.name);
export const variables = computed(() => current.value.content.variables);
const folders = computed(() => current.value.content.folders);
const isEdit = computed(() => current.value.base !== undefined);
export const options = computed(() => optionsByStack.value.get(openStack.value) ?? NO_OPTIONS);

/** What the draft's folders have for the stack's mounts. It is read after a check, which names them. */
export const mounted = signal<MountedFiles>(NO_MOUNTED_FILES);
/** The mounted files that the user has neither edited nor removed. */
export const folderFiles = computed(() => {
  const { content } = current.value;
  const taken = new Set([...content.deleted, ...content.files].map(({ path }) => path));
  return mounted.value.sources === content.folders ? mounted.value.files.filter(({ path }) => !taken.has(path)) : [];
});
/** Why the files that the user last dropped or picked were not added. "" if they were. */
export const importError = signal('');
/** A change that waits for the user's consent, since it discards these edits. */
export const pendingDiscard = signal<{ edits: string[]; apply: () => void } | undefined>(undefined);

/** The file that is open in the editor, and the location in it that the user has jumped to. */
export const editorTarget = signal<{ path: string; place?: UploadLocation }>({ path: '' });
export const openFile = computed(
  () =>
    [...files.value, ...folderFiles.value].find(({ path }) => path === editorTarget.value.path) ??
    files.value[0] ??
    BLANK_FILE,
);

export const isEmpty = computed(() => files.value.every(isBlank));

/** Why the draft cannot be sent to the server for a check. "" if it can. */
const inputError = computed(() => {
  if (isEmpty.value) return '';
  if (!files.value.some((file) => file.isCompose && !isBlank(file)))
    return 'a Compose file is missing: paste or add one';
  return findUploadLimitError(files.value.map(measureFile));
});

/** Why the draft cannot be deployed, whatever the server says about it. "" if it can. */
export const localError = computed(
  () =>
    inputError.value ||
    (mounted.value.sources === folders.value && mounted.value.error) ||
    findUploadLimitError([...files.value, ...folderFiles.value].map(measureFile)),
);

/** Identifies what a check depends on. It is recomputed on every keystroke, so it holds no encoded files. */
const version = computed(() => [files.value, variables.value, name.value, folders.value, isEdit.value]);

/** Leaves out the files that only tasks read, since it is sent after each keystroke. */
function buildUploadToCheck(): StackUpload {
  const { content, base } = current.peek();
  return {
    files: content.files.map(toUploadedFile),
    compose: content.files.flatMap(({ path, isCompose }) => (isCompose ? [path] : [])),
    variables: content.variables,
    name: content.name,
    ...(content.checkout && { isCheckout: true }),
    ...(base !== undefined && { base }),
  };
}

export function buildUpload(): StackUpload {
  const { deleted } = current.peek().content;
  const upload = {
    ...buildUploadToCheck(),
    deleted: deleted.map(({ path }) => path),
    deletedFromDisk: deleted.flatMap(({ path, source, originalBytes }) =>
      source === 'disk' && originalBytes.length <= releaseLimits.mounted_file_bytes_max
        ? { path, data: toBase64(originalBytes) }
        : [],
    ),
  };
  if (mounted.peek().sources !== folders.peek()) return upload;
  const { hiddenFiles, folderPaths } = mounted.peek();
  return {
    ...upload,
    files: [...hiddenFiles, ...folderFiles.peek()].map(toUploadedFile).concat(upload.files),
    folders: [...folderPaths],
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
  const isValid = !!checked?.name && checked.remarks.every(({ severity }) => severity !== 'error');
  return checkedVersion === version.value && isValid && localError.value === '';
});

/** Whether only tasks read the file. */
export function isMounted(path: string): boolean {
  const { used = [], mounts = [] } = lastCheck.value?.checked ?? {};
  const isInMount = current.value.origin.mounted.includes(path) || mounts.some((mount) => isWithin(path, mount.path));
  return isInMount && !used.includes(path);
}

/** The mounted folders that can take a new file, with their subfolders. */
export const mountedFolders = computed(() => {
  const { origin, content } = current.value;
  const paths = [...files.value, ...folderFiles.value].map(({ path }) => path);
  const mounts = (lastCheck.value?.checked?.mounts ?? []).map(({ path }) => path);
  const isOmitted = (folder: string): boolean =>
    origin.omittedMounts.some((omitted) => isWithin(folder, omitted)) &&
    !content.checkout &&
    !mounted.value.folderPaths.includes(folder);
  return listMountedFolders(mounts, paths).filter((folder) => !isOmitted(folder));
});

/**
 * Asks the server to check the draft after each change. `complete` adds the files that the result calls for, as long as
 * the draft `isCurrent`.
 */
export function checkOnChange(
  complete: (checked: UploadCheckResult, isCurrent: () => boolean) => Promise<void>,
): Cancel {
  return effect(() => {
    const checkedVersion = version.value;
    if (isEmpty.value || inputError.value !== '') return void (lastCheck.value = undefined);
    const isCurrent = (): boolean => checkedVersion === version.peek();
    let cancel = clock.after(CHECK_DEBOUNCE_MS, () => {
      const handleResult = async (checked: UploadCheckResult): Promise<void> => {
        await complete(checked, isCurrent);
        // If files were added in the meantime, the result is already outdated and is not shown.
        if (isCurrent()) lastCheck.value = { of: checkedVersion, checked };
      };
      cancel = followCall('deploy.check', buildUploadToCheck, {
        onItem: (checked) => void handleResult(checked),
        onEnd: (failure) => failure && (lastCheck.value = { of: checkedVersion, failure: failure.message }),
      });
    });
    return () => cancel();
  });
}

/** Changes the draft of a stack, by default the open one. */
export function update(change: (draft: Draft) => Draft, stack = openStack.peek()): void {
  drafts.value = new Map(drafts.peek()).set(stack, change(drafts.peek().get(stack) ?? createDraft(stack)));
}

/** Like `update`, but asks first if the change discards what the user has typed. */
export function replace(change: (draft: Draft) => Draft): void {
  const [draft, stack] = [current.peek(), openStack.peek()];
  const edits = listDiscardedEdits(draft, change(draft).content);
  const apply = (): void => update(change, stack);
  if (edits.length === 0) apply();
  else pendingDiscard.value = { edits, apply };
}

export const edit = (fields: Partial<DraftContent>): void =>
  update((draft) => ({ ...draft, content: { ...draft.content, ...fields } }));

export const setFiles = (next: readonly DraftFile[]): void =>
  update((draft) => ({ ...draft, content: withFiles(draft, next) }));

/** Replaces the file of the same path, or adds it. */
export function putFile(next: DraftFile): void {
  const index = files.peek().findIndex(({ path }) => path === next.path);
  setFiles(index < 0 ? [...files.peek(), next] : files.peek().with(index, next));
}

export function removeFile(removed: DraftFile): void {
  replace((draft) => {
    const { content } = draft;
    const remaining = content.files.filter(({ path }) => path !== removed.path);
    const deleted = content.deleted.some(({ path }) => path === removed.path)
      ? content.deleted
      : [...content.deleted, removed];
    return { ...draft, content: { ...content, files: remaining.length > 0 ? remaining : [BLANK_FILE], deleted } };
  });
}

export function setOptions(next: Partial<DraftOptions>): void {
  optionsByStack.value = new Map(optionsByStack.peek()).set(openStack.peek(), { ...options.peek(), ...next });
}

export function startOver(): void {
  importError.value = '';
  replace((draft) => withoutChanges(draft, openStack.peek()));
}

/** Opens the draft of a stack, or with "" that of a new stack. It is empty unless the user has left changes in it. */
export function open(stack: string): void {
  const unsaved = new Map([...drafts.peek()].filter(([, draft]) => getDraftStatus(draft) !== 'saved'));
  const kept = withFormHandedOver(unsaved);
  batch(() => {
    drafts.value = kept;
    optionsByStack.value = new Map([...optionsByStack.peek()].filter(([key]) => kept.has(key)));
    if (stack !== openStack.peek()) editorTarget.value = { path: '' };
    openStack.value = stack;
    importError.value = '';
    lastCheck.value = pendingDiscard.value = undefined;
  });
}

/** The drafts whose deploys are under way, with their stacks. It is text, so that typing does not change it. */
const awaitedDeploys = computed(() =>
  JSON.stringify(
    [...drafts.value].flatMap(([key, { submission }]) =>
      submission?.hasFailed === false ? [[key, submission.stack, submission.revision]] : [],
    ),
  ),
);

// A deploy goes on when its dialog closes, and so does the wait for its outcome.
effect(() => {
  const cancels = (JSON.parse(awaitedDeploys.value) as [key: string, stack: string][]).map(([key, stack]) =>
    followCall('stack.revisions', () => ({ stack }), {
      onItem: ({ revisions }) => update((draft) => withOutcome(draft, revisions), key),
      onEnd: () => undefined,
    }),
  );
  return () => cancels.forEach((cancel) => cancel());
});

// Clear the drafts when the user loses the role `deploy`, as on sign-out, so that the next user of this tab cannot see
// them.
effect(() => {
  if (hasRole('deploy')) return;
  drafts.value = new Map();
  mounted.value = NO_MOUNTED_FILES;
  lastCheck.value = pendingDiscard.value = undefined;
});

// The drafts are only in memory, so have the browser ask before a reload discards them.
const hasUnsavedDraft = computed(() => [...drafts.value.values()].some((draft) => getDraftStatus(draft) === 'unsaved'));
effect(() => {
  if (!hasUnsavedDraft.value) return undefined;
  const warn = (event: BeforeUnloadEvent): void => event.preventDefault();
  addEventListener('beforeunload', warn);
  return () => removeEventListener('beforeunload', warn);
});
