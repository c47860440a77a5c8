/**
 * Imports the files and folders that a user drops or picks into the deploy draft. Files that exceed the upload limits
 * are rejected before they are read.
 */
import { batch } from '@preact/signals';
import type { Checked } from '../../protocol/deploy.js';
import * as draft from './draft.js';
import { fileOf, isYaml, seemsCompose, usualIn, whyTooMuch, withChosen, type DraftFile } from './files.js';
import type { Folder } from './folder.js';

type Offer = readonly [path: string, file: File];

/**
 * If the candidates exceed the limits together with the `existing` files, or cannot be read, sets `draft.importError`
 * and returns no files.
 */
async function read(offers: readonly Offer[], kept: readonly DraftFile[]): Promise<DraftFile[]> {
  const others = kept.filter(({ path }) => !offers.some(([offered]) => offered === path));
  const why = whyTooMuch([...others.map(({ bytes }) => bytes.length), ...offers.map(([, { size }]) => size)]);
  const refuse = (reason: string): DraftFile[] => {
    const [largest = ''] = offers.toSorted(([, a], [, b]) => b.size - a.size)[0] ?? [];
    draft.refusal.value = `${largest}${offers.length > 1 ? ' and the others were' : ' was'} not added: ${reason}`;
    return [];
  };
  if (why !== '') return refuse(why);
  try {
    return await Promise.all(
      offers.map(async ([path, file]) => fileOf(path, new Uint8Array(await file.arrayBuffer()))),
    );
  } catch {
    return refuse('the browser cannot read a file that has changed or moved since it was chosen. Choose it again');
  }
}

async function offersIn(folder: Folder, paths: readonly string[]): Promise<Offer[]> {
  const found = await Promise.all(paths.map(async (path) => [path, await folder.find(path)] as const));
  return found.filter((offer): offer is Offer => offer[1] !== undefined);
}

/** Prefers the default names, such as compose.yml. Otherwise takes the Compose file with the shortest name. */
async function composeFilesOf(folder: Folder): Promise<DraftFile[]> {
  const usual = usualIn(folder.top);
  const found = await read(await offersIn(folder, usual.length > 0 ? usual : folder.top.filter(isYaml)), []);
  return withChosen([], found.filter(seemsCompose)).slice(0, Math.max(1, usual.length));
}

/** A single folder that contains a Compose file replaces the draft's files. In all other cases, the files are added. */
export async function take(chosen: readonly File[], folders: readonly Folder[] = []): Promise<void> {
  draft.refusal.value = '';
  const [only] = chosen.length === 0 && folders.length === 1 ? folders : [];
  const own = only ? await composeFilesOf(only) : [];
  const added = await read(
    chosen.map((file) => [file.name, file]),
    draft.files.value,
  );
  batch(() => {
    draft.folders.value = own.length > 0 ? folders : [...folders, ...draft.folders.value];
    draft.files.value = own.length > 0 ? own : withChosen(draft.files.value, added, draft.verdict.value?.checked);
    if (only && draft.isEmpty.value) draft.refusal.value ||= `there is no Compose file at the top of ${only.name}`;
  });
}

async function append(offers: readonly Offer[]): Promise<void> {
  const added = await read(offers, draft.files.value);
  const others = draft.files.value.filter(({ path }) => !added.some((file) => file.path === path));
  if (added.length > 0) draft.files.value = [...others, ...added];
}

/** Imports a file under the path that the stack refers to, regardless of the file's own name. */
export function takeAs(path: string, file: File): Promise<void> {
  draft.refusal.value = '';
  return append([[path, file]]);
}

/**
 * Searches the user's folders for the files that the server reports as missing. Each folder may be the stack's own
 * folder, or a subfolder of it.
 */
export async function complete({ wanted }: Checked): Promise<void> {
  const offers: Offer[] = [];
  for (const { path } of wanted) {
    for (const folder of draft.folders.value) {
      const inner = path.startsWith(`${folder.name}/`) ? path.slice(folder.name.length + 1) : undefined;
      const file = (await folder.find(path)) ?? (inner === undefined ? undefined : await folder.find(inner));
      if (!file) continue;
      offers.push([path, file]);
      break;
    }
  }
  await append(offers);
}
