/**
 * Finds and loads the stack files (Compose files) for the `stack` commands, and looks up the services of a deployed
 * stack.
 */
import { existsSync, statSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import type { Command } from 'commander';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { suggestWord } from '../../../lib/suggestion.js';
import { isMissingFile } from '../../../lib/files.js';
import { validateStackName, deriveStackName } from '../../../model/stack/name.js';
import { COMMIT_VARIABLE } from '../../../model/variables/names.js';
import type { Service } from '../../../proto/types.js';
import { readTextOrHeader } from '../../../stackfiles/encrypted-files.js';
import {
  examineStack,
  loadStack,
  loadStackWithCluster,
  type LoadedStack,
  type LoadInput,
  type StackLookup,
} from '../../../stackfiles/load.js';
import { getVariable } from '../../../stackfiles/origin.js';
import { StackFileError, type StackFile } from '../../../stackfiles/problems.js';
import type { App, Io } from '../../app.js';
import { collectValues } from '../../flags/define.js';
import { toStackRows } from '../../render/stack.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { listServiceRows } from '../service/ls.js';
import { buildListRequest } from '../shared.js';
import { findStackFiles, type StackFilePaths } from './find-files.js';
import { isIgnoredByGit, readHeadId } from './git.js';

/** How much of a secret's or config's file to read: just enough to detect that the file is too large. */
const READ_BYTES_MAX = limits.config_bytes_max + 1;

export interface StackFileFlags {
  composeFile?: string[];
  envFile?: string[];
  profile?: string[];
  skipInterpolation?: boolean;
  /** For a followed branch, where the folders above may have the files of another stack. */
  skipsAncestors?: boolean;
  /** For a followed branch, whose checkout has no repository. */
  commitId?: string;
}

/** Help text for the stack operand of commands that read stack files. */
export const STACK_OPERAND_HELP =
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
      collectValues,
    )
    .option('--profile <name>', 'Also include services of this profile. "*" means all', collectValues);
}

/** Collects the values of a flag that may be repeated, and whose value may be a comma-separated list of paths. */
function collectPaths(value: string, previous: string[] | undefined): string[] {
  return [...(previous ?? []), ...value.split(',')];
}

/** Finds and reads the stack files that the command line selects, without parsing them. */
export async function createLoadInput(
  io: Io,
  options: StackFileFlags,
  overrides: Partial<LoadInput>,
): Promise<{ input: LoadInput; workingDir: string; found: StackFilePaths }> {
  const toAbsolute = (path: string): string => resolve(io.cwd, path);
  const exists = (path: string): boolean => fileExists(io, toAbsolute(path));
  // Cache the contents: a pipe can be read only once, but the search for stack files and several services may need the
  // same file.
  const texts = new Map<string, string>();
  const readFile = (path: string): string =>
    texts.getOrInsertComputed(toAbsolute(path), () => readTextOrHeader(io, path));
  const files: StackFile[] = [];
  const explicitEnvFiles = options.envFile ?? parseComposeEnvFiles(io.env);
  const found: StackFilePaths = options.composeFile
    ? { files: options.composeFile }
    : findStackFiles({ ...io, readFile }, explicitEnvFiles, exists, options);
  const { envFile = explicitEnvFiles } = found;
  for (const path of found.files) {
    files.push({ name: path, text: path === '-' ? await io.readStdin() : readFile(path) });
  }
  const workingDir = dirname(toAbsolute(files[0]?.name ?? '-'));
  const defaultName = getDefaultStackName(workingDir);
  const commitId = options.commitId ?? (await readHeadId(io, workingDir));
  const input: LoadInput = {
    files,
    workingDir,
    ...(defaultName !== '' && { defaultName }),
    env: { ...(commitId !== '' && { [COMMIT_VARIABLE]: commitId }), ...io.env },
    readFile: (path) => readFile(toAbsolute(path)),
    readData: (path) => io.readBytes(toAbsolute(path), READ_BYTES_MAX),
    readOriginal: (path) => (isRegularFile(path) ? io.readBytes(path, READ_BYTES_MAX) : undefined),
    fileExists: exists,
    ...(envFile && { envFiles: envFile.map(toAbsolute) }),
    skipInterpolation: options.skipInterpolation === true,
    ...(options.profile && { profiles: options.profile }),
    ...overrides,
  };
  return { input, workingDir, found: { ...found, envFile } };
}

const isRegularFile = (path: string): boolean => existsSync(path) && statSync(path).isFile();

interface ReadOptions extends StackFileFlags {
  /** Without it, the files are read without the cluster. */
  lookup?: StackLookup;
  /** Set for a deploy from this machine to a remote swarm. Returns the files of the stack's last deploy. */
  fetchDeployedFiles?: ((stack: string) => Promise<string[]>) | undefined;
}

type LocatedInput = Awaited<ReturnType<typeof createLoadInput>>;

/** An override file that git ignores has one developer's settings, such as open ports, unless the stack runs with it. */
async function withoutPrivateOverride(
  io: Io,
  located: LocatedInput,
  { fetchDeployedFiles }: ReadOptions,
): Promise<LocatedInput> {
  const { input, found } = located;
  const { override, ...paths } = found;
  if (!fetchDeployedFiles || override === undefined || !(await isIgnoredByGit(io, resolve(io.cwd, override))))
    return located;
  const { name } = examineStack(input);
  const deployed = name === undefined ? [] : await fetchDeployedFiles(name);
  if (deployed.some((file) => basename(file) === basename(override))) return located;
  io.err(`Leaving out ${override}, which git ignores: to deploy it to a remote swarm, name both files with -c.\n`);
  return {
    ...located,
    input: { ...input, files: input.files.slice(0, -1) },
    found: { ...paths, files: paths.files.slice(0, -1) },
  };
}

/** Loads the stack files that the command line selects, and prints their warnings on stderr. */
export async function readStack(
  io: Io,
  options: ReadOptions,
  overrides: Partial<LoadInput> = {},
): Promise<LoadedStack & { workingDir: string; found: StackFilePaths }> {
  const { input, ...location } = await withoutPrivateOverride(
    io,
    await createLoadInput(io, options, overrides),
    options,
  );
  const warn = ({ warnings }: LoadedStack | StackFileError): void => {
    for (const warning of warnings) io.err(`${warning}\n`);
  };
  try {
    const loaded = options.lookup ? await loadStackWithCluster(input, options.lookup) : loadStack(input);
    warn(loaded);
    return { ...loaded, ...location };
  } catch (error) {
    if (error instanceof StackFileError) warn(error);
    throw error;
  }
}

/**
 * Returns the stack name that a folder implies, or "" if it implies none. A file such as /dev/fd/63 is a pipe, so its
 * folder says nothing about the stack.
 */
export const getDefaultStackName = (folder: string): string =>
  /^\/(dev|dev\/fd|proc\/[^/]+\/fd)$/.test(folder) ? '' : deriveStackName(basename(folder));

/**
 * Returns the env files in $COMPOSE_ENV_FILES, which apply without `--env-file`, as in docker compose. Returns an empty
 * list if $COMPOSE_DISABLE_ENV_FILE turns `.env` off.
 */
export function parseComposeEnvFiles(env: Io['env']): string[] | undefined {
  const explicitEnvFiles = (getVariable(env, 'COMPOSE_ENV_FILES') ?? '').split(',').filter((path) => path !== '');
  if (explicitEnvFiles.length > 0) return explicitEnvFiles;
  return /^(1|t|true)$/i.test(getVariable(env, 'COMPOSE_DISABLE_ENV_FILE') ?? '') ? [] : undefined;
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

/**
 * Loads the stack files for a plan or a deploy. `operand` is the name of the stack, if the user gave one. `settings`
 * are the values of --set-env, and `isRemote` says that the daemon runs on another host. In the result, `project` is
 * the parsed and merged content of the stack files.
 */
export async function loadToDeploy(
  io: Io,
  operand: string | undefined,
  options: ReadOptions & Pick<LoadInput, 'settings'> & { build?: boolean; isRemote: boolean },
): Promise<
  Pick<LoadedStack, 'project' | 'builds' | 'inactiveBuilds' | 'localValues' | 'captureFiles'> & {
    stack: string;
    workingDir: string;
    found: StackFilePaths;
  }
> {
  if (operand !== undefined && /\.ya?ml$/i.test(operand))
    throw swarmError('USAGE', {
      why: `"${operand}" is in the place of the stack's name: write "-c ${operand} NAME"`,
    });
  if (operand !== undefined) validateStackName(operand);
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
  return { ...loaded, stack: validateStackName(name) };
}

/** Returns a suggestion of a stack with a similar name, to append to a "nothing found in stack" message. */
export async function suggestSimilarStack(app: App, name: string): Promise<string> {
  const rows = await listServiceRows(app, buildListRequest({}, { label: [STACK_LABEL] }));
  const stacks = toStackRows(rows.map(({ service }) => service));
  return suggestWord(
    name,
    stacks.map((stack) => stack.name),
  );
}

export async function fetchStackServices(app: App, name: string): Promise<Service[]> {
  const rows = await listServiceRows(app, buildListRequest({}, { label: [`${STACK_LABEL}=${name}`] }));
  return rows.map(({ service }) => service);
}

/** Returns the services of a stack. Throws USAGE if it has none. */
export async function requireStackServices(app: App, name: string): Promise<Service[]> {
  const services = await fetchStackServices(app, name);
  if (services.length > 0) return services;
  const hint = await suggestSimilarStack(app, name);
  throw swarmError('USAGE', { why: `nothing found in stack: ${name}` }, { suggestion: hint });
}
