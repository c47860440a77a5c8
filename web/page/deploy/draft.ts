/**
 * The draft of a deploy: the files, variables and options that the user has entered. It survives navigation to other
 * views, but is kept only in the tab's memory, since it may contain secrets.
 */
import { batch, computed, effect, signal } from '@preact/signals';
import type { Cancel, Millis } from '../../../lib/clock.js';
import type { Checked, Place, Upload } from '../../protocol/deploy.js';
import { follow } from '../link/calls.js';
import { hasRole } from '../link/connection.js';
import { clock } from '../link/time.js';
import { base64Of, BLANK, isBlank, whyTooMuch, withWantedPaths, type DraftFile } from './files.js';
import type { Folder } from './folder.js';

const TYPING_PAUSE: Millis = 350;

export const files = signal<readonly DraftFile[]>([BLANK]);
export const name = signal('');
export const variables = signal('');
export const prune = signal(false);
export const rollbackOnFailure = signal(false);
/** The folders that are searched for files that the Compose files refer to. */
export const folders = signal<readonly Folder[]>([]);
/** Why the files that the user last dropped or picked were not added. "" if they were. */
export const refusal = signal('');

/** The file that is open in the editor, and the location in it that the user has jumped to. */
export const goal = signal<{ path: string; place?: Place }>({ path: '' });
export const shown = computed(
  () => files.value.find(({ path }) => path === goal.value.path) ?? files.value[0] ?? BLANK,
);

export const isEmpty = computed(() => files.value.every(isBlank));

/** Why the draft cannot be sent to the server for a check. "" if it can. */
export const obstacle = computed(() => {
  if (isEmpty.value) return '';
  if (!files.value.some((file) => file.isCompose && !isBlank(file)))
    return 'a Compose file is missing: paste or add one';
  return whyTooMuch(files.value.map(({ bytes }) => bytes.length));
});

/** Identifies the draft's current content. It is recomputed on every keystroke, so it holds no encoded files. */
const version = computed(() => ({ files: files.value, variables: variables.value, name: name.value }));

export const upload = (): Upload => ({
  files: files.peek().map(({ path, bytes }) => ({ path, data: base64Of(bytes) })),
  compose: files.peek().flatMap(({ path, isCompose }) => (isCompose ? [path] : [])),
  variables: variables.peek(),
  name: name.peek(),
});

/**
 * The result of the server's last check. `of` is the `version` that was checked. The result stays while the next check
 * runs, so that nothing flickers.
 */
export const verdict = signal<{ of: unknown; checked?: Checked; failure?: string } | undefined>(undefined);
export const isChecking = computed(
  () => !isEmpty.value && obstacle.value === '' && verdict.value?.of !== version.value,
);

export const isReady = computed(() => {
  const { of, checked } = verdict.value ?? {};
  return of === version.value && !!checked?.name && checked.remarks.every(({ severity }) => severity !== 'error');
});

/** Has the server check the draft after each change. `addMissingFiles` adds the missing files that it can find. */
export function keepChecked(complete: (checked: Checked) => Promise<void>): Cancel {
  return effect(() => {
    const [of] = [version.value, folders.value];
    if (isEmpty.value || obstacle.value !== '') return void (verdict.value = undefined);
    let cancel = clock.after(TYPING_PAUSE, () => {
      const accept = async (checked: Checked): Promise<void> => {
        files.value = withWantedPaths(files.value, checked);
        if (of === version.value) await complete(checked);
        // If files were added in the meantime, the result is already outdated and is not shown.
        if (of === version.value) verdict.value = { of, checked };
      };
      cancel = follow('deploy.check', upload, {
        onItem: (checked) => void accept(checked),
        onEnd: (failure) => failure && (verdict.value = { of, failure: failure.message }),
      });
    });
    return () => cancel();
  });
}

export function replace(old: DraftFile, next: DraftFile): void {
  files.value = files.value.map((file) => (file.path === old.path ? next : file));
}

export function remove({ path }: DraftFile): void {
  const rest = files.value.filter((file) => file.path !== path);
  files.value = rest.length > 0 ? rest : [BLANK];
}

export function clear(): void {
  batch(() => {
    files.value = [BLANK];
    folders.value = [];
    name.value = variables.value = refusal.value = '';
    prune.value = rollbackOnFailure.value = false;
    verdict.value = undefined;
  });
}

// Clear the draft when the user loses the role, as on sign-out, so that the next user of this tab cannot see it.
effect(() => void (hasRole('deploy') || clear()));
