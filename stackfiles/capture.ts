/**
 * Collects what a deploy has read from its machine, so that the managers can store it and the web UI can read it again
 * with the same result. Takes no more than that needs: no content of a secret, no value that only a build or an
 * inactive service uses, and no unused variable of the shell or of the project's own `.env`. Pure.
 */
import { basename, dirname, isAbsolute, join, relative, resolve } from 'node:path';
import { fitsStackFilesLimit } from '../model/stack/definition.js';
import { decodeStoredText } from '../model/stored-text.js';
import { DEFAULT_ENV_FILE } from '../model/variables/names.js';
import { listPlaceholderNames } from '../model/variables/placeholders.js';
import type { StackFiles } from '../proto/gen/swarm/v1/StackFiles.js';
import { getVariable, type Environment } from './origin.js';
import type { StackFile } from './problems.js';
import type { Project } from './project.js';
import { parseDotenv } from './variables/dotenv.js';

/** The fields of `LoadInput` that this file needs. */
interface CaptureInput {
  files: readonly StackFile[];
  env: Environment;
  envFiles?: readonly string[];
  readOriginal?: (path: string) => Uint8Array | undefined;
  profiles?: readonly string[];
  toBuild?: boolean;
  isRemote?: boolean;
  isUploaded?: boolean;
}

interface LoadResult {
  project: Project;
  /** The text files that the Compose files refer to, by absolute path. */
  referencedFiles: ReadonlyMap<string, string>;
  /** The variables that the files could use, from all sources. */
  env: Environment;
  /** Whether the files describe the same stack if the shell has these values too. */
  isSameWith: (env: Environment) => boolean;
}

/** Replaces a value that no task gets, which may be a token. The files may require that the variable is set. */
export const OMITTED_VALUE = 'not-stored';

/** Omits the largest configs until the files fit. Returns undefined if they are too large even without any. */
export function captureStackFiles(input: CaptureInput, loaded: LoadResult): StackFiles | undefined {
  const { project } = loaded;
  const { folder } = project.source;
  const compose = locateComposeFiles(input.files, folder);
  const texts = new Map([...compose, ...selectReferencedFiles(input, loaded)]);
  const variables = selectVariables(input, loaded, texts);
  const originals = [...texts].map(([path, text]) => [path, readOriginal(input, path, text)] as const);
  const envFiles = (input.envFiles ?? []).map((path) => resolve(folder, path)).filter((path) => texts.has(path));
  const configs = readConfigFiles(project);
  const build = (): StackFiles => {
    const contents = new Map([...originals, ...configs]);
    return {
      folder,
      files: [...contents].map(([path, data]) => ({ path: toPortablePath(folder, path), data: Buffer.from(data) })),
      compose_files: [...compose.keys()].map((path) => toPortablePath(folder, path)),
      variables,
      omitted_contents: listOmittedContents(project, contents, variables),
      profiles: [...(input.profiles ?? [])],
      ignores_env_file: input.envFiles !== undefined,
      builds_images: input.toBuild === true,
      is_remote: input.isRemote === true,
      is_uploaded: input.isUploaded === true,
      env_files: envFiles.map((path) => toPortablePath(folder, path)),
      edit: null,
    };
  };
  const bySize = [...configs].sort(([, a], [, b]) => a.length - b.length);
  for (;;) {
    const stackFiles = build();
    if (fitsStackFilesLimit(stackFiles)) return stackFiles;
    const [largest] = bySize.pop() ?? [];
    if (largest === undefined) return undefined;
    configs.delete(largest);
  }
}

/** Keeps the file's byte-order mark and line endings, so that the patch of an edit applies to the checkout. */
function readOriginal(input: CaptureInput, path: string, text: string): Uint8Array {
  const data = text === '' ? undefined : input.readOriginal?.(path);
  return data && decodeOrEmpty(data) === text ? data : Buffer.from(text);
}

function decodeOrEmpty(data: Uint8Array): string {
  const decoded = decodeStoredText(data);
  return 'text' in decoded ? decoded.text : '';
}

/** Returns the stored variables without those that a stored env file gives, whose copy would override an edit of it. */
export function listOwnVariables({ files, env_files, variables }: StackFiles): Record<string, string> {
  const fromFiles = new Map<string, string>();
  for (const envFile of env_files) {
    const text = decodeOrEmpty(files.find(({ path }) => path === envFile)?.data ?? Buffer.alloc(0));
    // Without the values of the names that the file defines, since a line such as A=${A:-1} has none of its own.
    const defined = parseDotenv(text, {}).variables;
    const others = Object.entries(variables).filter(([name]) => !defined.has(name));
    for (const [name, value] of parseDotenv(text, {}, new Map([...others, ...fromFiles])).variables)
      fromFiles.set(name, value);
  }
  return Object.fromEntries(Object.entries(variables).filter(([name, value]) => fromFiles.get(name) !== value));
}

/** Returns the values that the deploy has taken from its machine. Some are `OMITTED_VALUE`. */
export function listCapturedValues({ files, ignores_env_file, variables }: StackFiles): Map<string, string> {
  const envFile = files.find(({ path }) => path === DEFAULT_ENV_FILE && !ignores_env_file);
  const fromFile = envFile ? parseDotenv(decodeOrEmpty(envFile.data), variables).variables : [];
  return new Map([...fromFile, ...Object.entries(variables)]);
}

/** Returns a path relative to `folder`, unless the two have only the root in common, as with /etc/shop.env. */
export const toPortablePath = (folder: string, path: string): string =>
  folder === '/' || path.split('/')[1] === folder.split('/')[1] ? relative(folder, path) : path;

/** Returns the texts by absolute path. The names start from a working directory, and the first file is in `folder`. */
function locateComposeFiles(files: readonly StackFile[], folder: string): Map<string, string> {
  const firstFolder = dirname(files[0]?.name ?? '');
  const locate = (name: string): string => {
    if (name === '-') return join(folder, 'stdin.yml');
    if (isAbsolute(name)) return name;
    return join(folder, isAbsolute(firstFolder) ? basename(name) : relative(firstFolder, name));
  };
  return new Map(files.map(({ name, text }) => [locate(name), text]));
}

const listServiceEnvFiles = ({ services }: Project): string[] =>
  Object.values(services)
    .flatMap(({ env_file = [] }) => env_file)
    .flatMap((file) => (typeof file === 'string' ? file : (file.path ?? [])));

/** An include reads the project's `.env` again. That is stored empty, since `variables` has what is used of it. */
function selectReferencedFiles(
  { envFiles }: CaptureInput,
  { project, referencedFiles }: LoadResult,
): Map<string, string> {
  const envFile = join(project.source.folder, DEFAULT_ENV_FILE);
  const isNeeded = envFiles !== undefined || listServiceEnvFiles(project).includes(envFile);
  return new Map([...referencedFiles].map(([path, text]) => [path, path !== envFile || isNeeded ? text : '']));
}

function readConfigFiles({ configs, source }: Project): Map<string, Uint8Array> {
  return new Map(
    Object.entries(configs).flatMap(([key, { file, external }]) =>
      file === undefined || external || source.isContentOmitted(`configs.${key}.file`, file)
        ? []
        : [[file, source.readData(file)]],
    ),
  );
}

function selectVariables(
  { env: shell, envFiles, profiles = [] }: CaptureInput,
  { project, env, isSameWith }: LoadResult,
  texts: ReadonlyMap<string, string>,
): Record<string, string> {
  const { folder, stored, usedVariables, uses } = project.source;
  const envFileTexts = [...texts].flatMap(([path, text]) =>
    path.endsWith(DEFAULT_ENV_FILE) || listServiceEnvFiles(project).includes(path) ? text : [],
  );
  const inSettings = new Set([...uses.settingVariables, ...envFileTexts.flatMap(listEnvFileReferences)]);
  const inSecrets = new Set(Object.values(project.secrets).map(({ environment }) => environment));
  const names = new Set([
    ...usedVariables,
    ...inSettings,
    ...(profiles.length === 0 ? ['COMPOSE_PROFILES'] : []),
    ...(texts.values().some((text) => text.includes('~')) ? ['HOME'] : []),
  ]);
  // A second copy of a value would override an edit of the stored file.
  const isEnvFileStored = envFiles === undefined && Boolean(texts.get(join(folder, DEFAULT_ENV_FILE)));
  const entries = [...names].sort().flatMap((name) => {
    const value = getVariable(env, name);
    if (value === undefined || stored.get(name) || name === 'COMPOSE_PROJECT_NAME') return [];
    if (isEnvFileStored && getVariable(shell, name) === undefined) return [];
    // The placeholders in a value decide which stored variables a task gets, so such a value cannot be left out.
    if (inSettings.has(name) || listPlaceholderNames(value).length > 0) return [[name, value] as const];
    if (inSecrets.has(name)) return [];
    return [[name, uses.buildArgVariables.has(name) ? OMITTED_VALUE : value] as const];
  });
  const candidates = entries.flatMap(([name, value]) =>
    !inSettings.has(name) &&
    usedVariables.has(name) &&
    value !== OMITTED_VALUE &&
    value !== '' &&
    listPlaceholderNames(value).length === 0
      ? name
      : [],
  );
  const unneeded = findUnneeded(candidates, (omitted) => isSameWith(toOmitted(omitted)));
  return { ...Object.fromEntries(entries), ...toOmitted(unneeded) };
}

const toOmitted = (names: readonly string[]): Record<string, string> =>
  Object.fromEntries(names.map((name) => [name, OMITTED_VALUE]));

/**
 * A variable that no setting names may still matter, as in the path of an `include`. Reading the files again without its
 * value tells for sure. That is slow, so groups are tried before single variables.
 */
function findUnneeded(names: readonly string[], canOmit: (names: readonly string[]) => boolean): string[] {
  if (names.length === 0 || canOmit(names)) return [...names];
  if (names.length === 1) return [];
  const first = findUnneeded(names.slice(0, names.length >> 1), canOmit);
  return [...first, ...findUnneeded(names.slice(names.length >> 1), (others) => canOmit([...first, ...others]))];
}

/** Returns the variables that an env file expands, and those that it passes on by a line without a value. */
const listEnvFileReferences = (text: string): string[] =>
  Array.from(
    text.replace(/^\s*#.*$/gm, '').matchAll(/(?<!\$)\$\{?(\w+)|^[ \t]*(?:export )?([\w.-]+)[ \t\r]*$/gm),
    ([, expanded, passedOn = '']) => expanded ?? passedOn,
  );

function listOmittedContents(
  project: Project,
  contents: ReadonlyMap<string, unknown>,
  variables: Environment,
): Record<string, string> {
  const entries = (['secrets', 'configs'] as const).flatMap((section) =>
    Object.entries(project[section]).flatMap(([key, { file, environment }]): [string, string][] => {
      if (file !== undefined) return contents.has(file) ? [] : [[`${section}.${key}.file`, file]];
      if (environment === undefined || project.source.stored.get(environment)) return [];
      return Object.hasOwn(variables, environment) ? [] : [[`${section}.${key}.environment`, environment]];
    }),
  );
  return Object.fromEntries(entries);
}
