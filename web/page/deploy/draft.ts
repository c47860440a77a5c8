/** What the user has prepared. It outlives the view, but only in the tab's memory, since it may contain secrets. */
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
/** Where to look for a file that the stack names. */
export const folders = signal<readonly Folder[]>([]);
/** Why the files that were last offered were not taken. */
export const refusal = signal('');

/** The file in the editor, and a place in it that the user has asked for. */
export const goal = signal<{ path: string; place?: Place }>({ path: '' });
export const shown = computed(
  () => files.value.find(({ path }) => path === goal.value.path) ?? files.value[0] ?? BLANK,
);

export const isEmpty = computed(() => files.value.every(isBlank));

/** Why there is nothing that the server could check. */
export const obstacle = computed(() => {
  if (isEmpty.value) return '';
  if (!files.value.some((file) => file.isCompose && !isBlank(file)))
    return 'a Compose file is missing: paste or add one';
  return whyTooMuch(files.value.map(({ bytes }) => bytes.length));
});

/** It changes with each key, so it holds no encoded files. */
const version = computed(() => ({ files: files.value, variables: variables.value, name: name.value }));

export const upload = (): Upload => ({
  files: files.peek().map(({ path, bytes }) => ({ path, data: base64Of(bytes) })),
  compose: files.peek().flatMap(({ path, isCompose }) => (isCompose ? [path] : [])),
  variables: variables.peek(),
  name: name.peek(),
});

/** The server's last answer. It stays while the next one is awaited, so that nothing flickers. */
export const verdict = signal<{ of: unknown; checked?: Checked; failure?: string } | undefined>(undefined);
export const isChecking = computed(
  () => !isEmpty.value && obstacle.value === '' && verdict.value?.of !== version.value,
);

export const isReady = computed(() => {
  const { of, checked } = verdict.value ?? {};
  return of === version.value && !!checked?.name && checked.remarks.every(({ severity }) => severity !== 'error');
});

/** Has the draft checked after each change. `complete` adds what it can find of the missing files. */
export function keepChecked(complete: (checked: Checked) => Promise<void>): Cancel {
  return effect(() => {
    const [of] = [version.value, folders.value];
    if (isEmpty.value || obstacle.value !== '') return void (verdict.value = undefined);
    let cancel = clock.after(TYPING_PAUSE, () => {
      const accept = async (checked: Checked): Promise<void> => {
        files.value = withWantedPaths(files.value, checked);
        if (of === version.value) await complete(checked);
        // With more files, the answer is out of date before anybody has seen it.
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

// The next user of this tab must not find it.
effect(() => void (hasRole('deploy') || clear()));
