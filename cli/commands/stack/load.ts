/**
 * Finds and loads the stack files (Compose files) for the `stack` commands, and looks up the services of a deployed
 * stack.
 */
import { basename, dirname, resolve } from 'node:path';
import type { Command } from 'commander';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { suggestion } from '../../../lib/suggestion.js';
import { isMissingFile } from '../../../lib/files.js';
import { checkStackName, stackNameOfFolder } from '../../../model/stack/name.js';
import type { Service } from '../../../proto/types.js';
import { loadStack, loadWithStored, type LoadedStack, type LoadInput } from '../../../stackfiles/load.js';
import { variable } from '../../../stackfiles/origin.js';
import { StackFileError, type StackFile } from '../../../stackfiles/problems.js';
import type { App, Io } from '../../app.js';
import { collect } from '../../flags/define.js';
import { countStacks } from '../../render/stack.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { serviceRows } from '../service/ls.js';
import { listRequest } from '../shared.js';
import { findFiles, type Found } from './find-files.js';

/** How much of a secret's or config's file to read: just enough to detect that the file is too large. */
const READ_MAX = limits.config_bytes_max + 1;

export interface FileOptions {
  composeFile?: string[];
  envFile?: string[];
  profile?: string[];
  skipInterpolation?: boolean;
}

/** Help text for the stack operand of commands that read stack files. */
export const STACK_OPERAND =
  'name of the stack (default: $COMPOSE_PROJECT_NAME, else "name" in the stack files, else the name of their folder)';

export function addFileOptions(command: Command): Command {
  return command
    .option(
      '-c, --compose-file <strings>',
      'Path to a Compose file, or "-" to read from stdin (default $COMPOSE_FILE, else compose.yaml or docker-compose.yml here, with its override file)',
      collectPaths,
    )
    .option(
      '--env-file <path>',
      'File with variables for the stack files (default $COMPOSE_ENV_FILES, else .env in the folder of the first stack file)',
      collect,
    )
    .option('--profile <name>', 'Also include services of this profile. "*" means all', collect);
}

/** Collects the values of a flag that may be repeated, and whose value may be a comma-separated list of paths. */
function collectPaths(value: string, before: string[] | undefined): string[] {
  return [...(before ?? []), ...value.split(',')];
}

/** Finds and reads the stack files that the command line selects, without parsing them. */
export async function inputOf(
  io: Io,
  options: FileOptions,
  more: Partial<LoadInput>,
): Promise<{ input: LoadInput; workingDir: string; found: Found }> {
  const absolute = (path: string): string => resolve(io.cwd, path);
  const exists = (path: string): boolean => fileExists(io, absolute(path));
  // Cache the contents: a pipe can be read only once, but the search for stack files and several services may need the
  // same file.
  const texts = new Map<string, string>();
  const readFile = (path: string): string => {
    const text = texts.get(absolute(path)) ?? io.readFile(path);
    texts.set(absolute(path), text);
    return text;
  };
  const files: StackFile[] = [];
  const named = options.envFile ?? envFilesOf(io.env);
  const found: Found = options.composeFile
    ? { files: options.composeFile }
    : findFiles({ ...io, readFile }, named, exists);
  const { envFile = named } = found;
  for (const path of found.files) {
    files.push({ name: path, text: path === '-' ? await io.readStdin() : readFile(path) });
  }
  const workingDir = dirname(absolute(files[0]?.name ?? '-'));
  const defaultName = defaultNameIn(workingDir);
  const input: LoadInput = {
    files,
    workingDir,
    ...(defaultName !== '' && { defaultName }),
    env: io.env,
    readFile: (path) => readFile(absolute(path)),
    readData: (path) => io.readBytes(absolute(path), READ_MAX),
    fileExists: exists,
    ...(envFile && { envFiles: envFile.map(absolute) }),
    skipInterpolation: options.skipInterpolation === true,
    ...(options.profile && { profiles: options.profile }),
    ...more,
  };
  return { input, workingDir, found: { ...found, envFile } };
}

type ReadOptions = FileOptions & { storedOf?: Parameters<typeof loadWithStored>[1] };

/** Loads the stack files that the command line selects, and prints their warnings on stderr. */
export async function readStack(
  io: Io,
  options: ReadOptions,
  more: Partial<LoadInput> = {},
): Promise<LoadedStack & { workingDir: string; found: Found }> {
  const { input, ...place } = await inputOf(io, options, more);
  const warn = ({ warnings }: LoadedStack | StackFileError): void => {
    for (const warning of warnings) io.err(`${warning}\n`);
  };
  try {
    const loaded = options.storedOf ? await loadWithStored(input, options.storedOf) : loadStack(input);
    warn(loaded);
    return { ...loaded, ...place };
  } catch (error) {
    if (error instanceof StackFileError) warn(error);
    throw error;
  }
}

/**
 * Returns the stack name that a folder implies, or "" if it implies none. A file such as /dev/fd/63 is a pipe, so its
 * folder is not a project.
 */
export const defaultNameIn = (folder: string): string =>
  /^\/(dev|dev\/fd|proc\/[^/]+\/fd)$/.test(folder) ? '' : stackNameOfFolder(basename(folder));

/**
 * Returns the env files in $COMPOSE_ENV_FILES, which apply without `--env-file`, as in docker compose. Returns an empty
 * list if $COMPOSE_DISABLE_ENV_FILE turns `.env` off.
 */
export function envFilesOf(env: Io['env']): string[] | undefined {
  const named = (variable(env, 'COMPOSE_ENV_FILES') ?? '').split(',').filter((path) => path !== '');
  if (named.length > 0) return named;
  return /^(1|t|true)$/i.test(variable(env, 'COMPOSE_DISABLE_ENV_FILE') ?? '') ? [] : undefined;
}

/**
 * An unreadable file counts as existing, so that reading it reports the reason. A folder called .env does not count: it
 * is a Python virtual environment.
 */
export function fileExists(io: Io, path: string): boolean {
  try {
    return !io.isFolder(path) || basename(path) !== '.env';
  } catch (error) {
    return !isMissingFile(error);
  }
}

/** Loads the stack files for a plan or a deploy. `operand` is the name of the stack, if the user gave one. */
export async function loadToDeploy(
  io: Io,
  operand: string | undefined,
  options: ReadOptions & Pick<LoadInput, 'settings'> & { build?: boolean; isRemote: boolean },
): Promise<
  Pick<LoadedStack, 'project' | 'builds' | 'localValues'> & { stack: string; workingDir: string; found: Found }
> {
  if (operand !== undefined && /\.ya?ml$/i.test(operand))
    throw swarmError('USAGE', {
      why: `"${operand}" is in the place of the stack's name: write "-c ${operand} NAME"`,
    });
  if (operand !== undefined) checkStackName(operand);
  const { name, ...loaded } = await readStack(io, options, {
    toDeploy: true,
    toBuild: options.build === true,
    isRemote: options.isRemote,
    ...(options.settings && { settings: options.settings }),
    ...(operand !== undefined && { name: operand }),
  });
  if (name === undefined) {
    throw swarmError('USAGE', {
      why: `the stack has no name, and the folder ${loaded.workingDir} gives no valid one: give a name after the options, or "name: NAME" in its file`,
    });
  }
  return { ...loaded, stack: checkStackName(name) };
}

/** Returns a suggestion of a stack with a similar name, to append to a "nothing found in stack" message. */
export async function stackSuggestion(app: App, name: string): Promise<string> {
  const rows = await serviceRows(app, listRequest({}, { label: [STACK_LABEL] }));
  const stacks = countStacks(rows.map(({ service }) => service));
  return suggestion(
    name,
    stacks.map((stack) => stack.name),
  );
}

export async function stackServices(app: App, name: string): Promise<Service[]> {
  const rows = await serviceRows(app, listRequest({}, { label: [`${STACK_LABEL}=${name}`] }));
  return rows.map(({ service }) => service);
}

/** Returns the services of a stack. Throws USAGE if it has none. */
export async function existingStack(app: App, name: string): Promise<Service[]> {
  const services = await stackServices(app, name);
  if (services.length > 0) return services;
  const similar = await stackSuggestion(app, name);
  throw swarmError('USAGE', { why: `nothing found in stack: ${name}` }, { suggestion: similar });
}
