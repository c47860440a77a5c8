/**
 * Loads a stack's Compose files into a `Project` (Compose's term for the parsed model): parses the YAML, interpolates
 * variables, merges the files, and validates the result. "Stored variables" are values that the cluster keeps for the
 * stack. They are interpolated as placeholders, which the nodes fill in later. A "sealed" one is secret: only tasks get
 * its value.
 */
import { dirname, isAbsolute, join, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { DEFAULT_ENV_FILE } from '../model/variables/names.js';
import { describeUndecodableValue } from '../model/variables/values.js';
import { createWarning, type Warning } from '../model/warnings/warning.js';
import type { StackFiles } from '../proto/gen/swarm/v1/StackFiles.js';
import type { VariableList } from '../proto/gen/swarm/v1/VariableList.js';
import { listInactiveBuilds, readBuilds, type InactiveBuild, type ServiceBuild } from './builds.js';
import { captureStackFiles } from './capture.js';
import { checkProject } from './check/check.js';
import { interpolate } from './variables/interpolate.js';
import { removeResetValues } from './combine/merge.js';
import { checkEncryptedObjects } from './check/encrypted-uses.js';
import { checkContents } from './convert/objects.js';
import type { EnvFileDialect } from './variables/env-file.js';
import { addEnvFiles, toDisplayPath } from './variables/env-files.js';
import { findLocalValues, type LocalValue } from './variables/local-values.js';
import { StackTreeReader, type ParsedFile } from './combine/tree.js';
import { createVariableLookup, getVariable, type Environment, type FileOrigin, type VariableScope } from './origin.js';
import { NO_VARIABLES, StoredVariables } from './variables/stored.js';
import { collectVariableUses } from './variables/uses.js';
import type { MapNode, StackNode } from './yaml/parse.js';
import {
  describeReadError,
  ProblemCollector,
  StackFileError,
  type SourcePosition,
  type StackFileProblem,
  type StackFile,
} from './problems.js';
import { listInactiveServices, withProfiles } from './combine/profiles.js';
import { withNetworkOwners } from './combine/network-owners.js';
import { withVolumesFrom } from './combine/volumes-from.js';
import type { Project } from './project.js';
import { normalizeExtensionKeys } from './schema/extension-keys.js';
import type { ReadContext } from './schema/read.js';
import { deprecatedKeys, ignoredKeys, sortServiceKeys, type ServiceConfig } from './schema/service.js';
import { stackFile } from './schema/stack.js';

export interface LoadInput {
  /** In the order of the command line. Later files override earlier ones. */
  files: readonly StackFile[];
  env: Environment;
  /**
   * Returns the text of a file that the stack files refer to. Relative paths are already joined to the folder of the
   * referring file.
   */
  readFile: (path: string) => string;
  /** Returns the content of a secret or config. Default: the text of `readFile` as UTF-8. */
  readData?: (path: string) => Uint8Array;
  /** Returns the bytes of a text file as they are on disk, or undefined if it cannot be read twice. */
  readOriginal?: (path: string) => Uint8Array | undefined;
  /** Tells whether an optional file exists: `.env`, and env files with `required: false`. Default: none exists. */
  fileExists?: (path: string) => boolean;
  /** The folder that relative paths start from. Default: the folder of the first file. */
  workingDir?: string;
  /**
   * Env files whose variables the stack's files may use, instead of `.env` in that folder. `env` takes precedence over
   * them.
   */
  envFiles?: readonly string[];
  /** How the short form of `env_file` is read. It is a property of the deployed stack. Default: `docker`. */
  envFileDialect?: EnvFileDialect;
  /** The variables that the cluster stores for the stack. They take precedence over all others. */
  stored?: VariableList;
  /**
   * The values that the deploy sets with `--set-env`. They are in `stored` too, but an imported env file may compute
   * other variables from them.
   */
  settings?: Environment;
  /** Active profiles, instead of those in $COMPOSE_PROFILES. */
  profiles?: readonly string[];
  /** Keeps variables as they are written. */
  skipInterpolation?: boolean;
  /**
   * The name of the deployed stack, which the files see as $COMPOSE_PROJECT_NAME. Default: the name from the
   * environment or the files.
   */
  name?: string;
  /** The stack's name if neither `name` nor the environment nor the files provide one. */
  defaultName?: string;
  /** Also requires what a deploy needs and `stack config` does not: images, and the content of secrets and configs. */
  toDeploy?: boolean;
  /** The deploy builds the services that have `build`, so these need no `image`. */
  toBuild?: boolean;
  /** The files were uploaded, and so have no folder that a node could share. A relative `device` is refused. */
  isUploaded?: boolean;
  /**
   * The files are on a machine that is not a node. A mount of a local path that the deploy does not upload gets a
   * warning.
   */
  isRemote?: boolean;
  /** For files that the managers have stored: `StackFiles.omitted_contents`. */
  omittedContents?: Readonly<Record<string, string>>;
}

export interface LoadedStack {
  project: Project;
  /** Empty without `toBuild`. */
  builds: ServiceBuild[];
  inactiveBuilds: InactiveBuild[];
  /** The stack's name from the input, the environment, the files or `defaultName`, in this order. */
  name?: string;
  /** Warnings for the user, each a line or a paragraph: variables without a value, keys without effect. */
  warnings: Warning[];
  /** This machine's values for variables that the cluster stores. Only `loadStackWithCluster` sets this. */
  localValues?: LocalValue[];
  /** Returns what the managers store of these files, or undefined if that is too large. Requires `toDeploy`. */
  captureFiles: () => StackFiles | undefined;
}

/** The result of loading, with its problems. If there are any, the project is incomplete. */
export interface ExaminedStack extends LoadedStack {
  problems: StackFileProblem[];
  /** The name that the files or $COMPOSE_PROJECT_NAME give the stack. The input's `name` overrides it. */
  declaredName: string | undefined;
  /** The variables that the files could use. */
  env: Environment;
  /** Variables without a value, each with the position of its first use. They are not among the warnings. */
  unset: ReadonlyMap<string, SourcePosition>;
  warningPositions: ReadContext['warningPositions'];
}

const DEFAULT_VERSION = '3.13';

/** Reads the files of a stack. Throws a StackFileError that lists all their problems. */
export const loadStack = (input: LoadInput): LoadedStack => throwIfInvalid(examineStack(input));

/** Asks the cluster for what decides how the files of a stack are read. */
export interface StackLookup {
  fetchEnvFileDialect: (stack: string) => Promise<EnvFileDialect>;
  fetchStoredVariables: (stack: string, input: LoadInput) => Promise<VariableList>;
}

/**
 * Like `loadStack`, but with the stack's stored variables and its dialect of env files. These are fetched by the stack's
 * name, which may be in the files. So the files are read again, unless the stack is like a new one.
 */
export async function loadStackWithCluster(input: LoadInput, lookup: StackLookup): Promise<LoadedStack> {
  const firstPass = examineStack({ ...input, envFileDialect: 'compose' });
  const {
    name,
    problems,
    project: { source },
  } = firstPass;
  const dependsOnVariables =
    source.usedVariables.size > 0 || problems.some(({ code }) => code === 'VARIABLE' || code === 'ENV_FILE');
  if (name === undefined || (problems.length > 0 && !dependsOnVariables)) return throwIfInvalid(firstPass);
  const envFileDialect = await lookup.fetchEnvFileDialect(name);
  const stored = await lookup.fetchStoredVariables(name, { ...input, envFileDialect });
  if (stored.variables.length === 0 && envFileDialect === source.envFileDialect) return throwIfInvalid(firstPass);
  const loaded = loadStack({ ...input, name, stored, envFileDialect, readData: (path) => source.readData(path) });
  return { ...loaded, localValues: findLocalValues(input, loaded.project) };
}

function throwIfInvalid({
  project,
  builds,
  inactiveBuilds,
  name,
  problems,
  unset,
  warnings: otherWarnings,
  captureFiles,
}: ExaminedStack): LoadedStack {
  const warnings = [
    ...(unset.size > 0 ? [createWarning('variable_unset', formatUnsetWarning(...[...unset.keys()].sort()))] : []),
    ...otherWarnings,
  ];
  if (problems.length > 0) throw new StackFileError(problems, project.source.files, warnings);
  return { project, builds, inactiveBuilds, ...(name !== undefined && { name }), warnings, captureFiles };
}

/** Reads as much of a stack's files as possible, and returns their problems instead of throwing them. */
export function examineStack(input: LoadInput): ExaminedStack {
  const { files, readFile, fileExists = () => false } = input;
  const problems = new ProblemCollector();
  const folder = resolve(input.workingDir ?? dirname(files[0]?.name ?? '.'));
  const referencedFiles = new Map<string, string>();
  const context: ReadContext = {
    problems,
    readFile: (path) => {
      const text = readFile(path);
      referencedFiles.set(path, text);
      return text;
    },
    fileExists,
    skipInterpolation: input.skipInterpolation === true,
    isUploaded: input.isUploaded === true,
    isRemote: input.isRemote === true,
    projectPaths: new Set(),
    homePaths: new Set(),
    itemPositions: new WeakMap(),
    variables: new Map(),
    stored: new StoredVariables(input.stored ?? NO_VARIABLES, folder),
    envFiles: new WeakMap(),
    envFileDialect: input.envFileDialect ?? 'docker',
    ambiguousEnvFiles: new Map(),
    seccompProfiles: new Map(),
    warnings: new Set(),
    warningPositions: new Map(),
    refused: new Set(),
  };
  const reader = new StackTreeReader(context);
  // A file may contain the stack's name, which is also a variable. So the files are parsed before the variables are
  // known.
  const usedVariables = new Set<string>();
  const origin: FileOrigin = { folder, env: input.env, diagnostics: new Map(), used: usedVariables };
  const parsed = reader.parse(files, origin);
  const { scope, declaredName } = collectVariables(input, folder, findStackName(parsed), context);
  Object.assign(origin, scope);
  const merged = reader.read(parsed);
  const withoutResets = merged && removeResetValues(merged);
  const normalized = withoutResets && normalizeExtensionKeys(withoutResets, problems);
  const profiles = getActiveProfiles(input, origin, context);
  const withActiveProfiles = normalized && withProfiles(normalized, profiles);
  const tree =
    withActiveProfiles &&
    context.stored.checkSealedUses(withActiveProfiles, { problems, toBuild: input.toBuild === true });
  // If parts of the files could not be read, missing definitions are not reported.
  const isComplete = problems.hasOnlyCodes('VARIABLE', 'DUPLICATE_KEY', 'ENV_FILE');
  const config = tree && stackFile(tree, context);

  const {
    version = DEFAULT_VERSION,
    name,
    services = {},
    networks = {},
    volumes = {},
    secrets = {},
    configs = {},
    backup,
    ...extensions
  } = config ?? {};
  let positions: ReadonlyMap<string, SourcePosition> | undefined;
  const baseProject: Project = {
    ...(name !== undefined && { name }),
    version,
    services: Object.fromEntries(Object.entries(services).map(([key, service]) => [key, sortServiceKeys(service)])),
    networks,
    volumes,
    secrets,
    configs,
    ...(backup && { backup }),
    extensions,
    source: {
      folder,
      projectPaths: context.projectPaths,
      homePaths: context.homePaths,
      files: reader.files,
      // Computed lazily, because positions are only needed to report problems.
      get positions() {
        return (positions ??=
          withoutResets && normalized
            ? new Map([...collectPositions(withoutResets), ...collectPositions(normalized)])
            : new Map());
      },
      variables: context.variables,
      usedVariables,
      stored: context.stored,
      uses: collectVariableUses(tree, context),
      envFileDialect: context.envFileDialect,
      ambiguousEnvFiles: context.ambiguousEnvFiles,
      inactiveServices: normalized ? listInactiveServices(normalized, profiles) : [],
      seccompProfiles: context.seccompProfiles,
      isTemplate: context.skipInterpolation,
      readData: memoizeReads(input.readData ?? ((path) => Buffer.from(readFile(path)))),
      isContentOmitted: (key, value) =>
        input.omittedContents?.[key] === value &&
        (key.endsWith('.file') ? !fileExists(value) : context.variables.get(key) === undefined),
    },
  };
  // A project that still contains variables cannot be checked. It is only printed, never deployed.
  const isCheckable = isComplete && !context.skipInterpolation;
  const project = isCheckable ? withNetworkOwners(withVolumesFrom(baseProject, context)) : baseProject;
  const stack = getVariable(origin.env, 'COMPOSE_PROJECT_NAME') || undefined;
  if (isCheckable) {
    // Skip the length check for the default name (from the folder) if the files are only printed, since they may later
    // be deployed under any name.
    const nameToCheck = input.toDeploy || stack !== input.defaultName ? stack : undefined;
    const purpose = { toDeploy: input.toDeploy === true, toBuild: input.toBuild === true };
    checkProject(project, { ...context, ...purpose, stack: nameToCheck });
  }
  const buildsInput = input.toBuild && normalized && isComplete && { allServices: normalized, project, stack };
  const builds = buildsInput && tree ? readBuilds(tree, buildsInput, context) : [];
  if (input.toDeploy) {
    checkContents(project, problems);
    checkEncryptedObjects(project, builds, problems);
  }
  const sortedProblems = problems.listSorted(reader.files);
  const isSameWith = (env: Environment): boolean => {
    const other = examineStack({ ...input, env: { ...input.env, ...env }, readData: project.source.readData });
    return other.problems.length === 0 && isDeepStrictEqual(pickDeployed(other.project), pickDeployed(project));
  };
  return {
    project,
    builds,
    inactiveBuilds: buildsInput ? listInactiveBuilds(buildsInput, context) : [],
    ...(stack !== undefined && { name: stack }),
    warnings: [...context.warnings, ...(sortedProblems.length > 0 ? [] : listIgnoredKeyWarnings(tree, project, input))],
    problems: sortedProblems,
    declaredName,
    env: origin.env,
    unset: reader.unset,
    warningPositions: context.warningPositions,
    captureFiles: () => captureStackFiles(input, { project, referencedFiles, env: origin.env, isSameWith }),
  };
}

const pickDeployed = ({ source: _source, extensions: _extensions, ...deployed }: Project) => deployed;

/** Reads each file only once, because both the checks and the conversion need it. A pipe cannot be read twice. */
function memoizeReads(read: (path: string) => Uint8Array): (path: string) => Uint8Array {
  const cache = new Map<string, Uint8Array>();
  return (path) => cache.getOrInsertComputed(path, () => read(path));
}

/**
 * Returns the variables that the files may use. In order of precedence: stored variables, the environment, env files,
 * and the stack's name.
 */
function collectVariables(
  input: LoadInput,
  folder: string,
  nameInFiles: string | undefined,
  context: ReadContext,
): { scope: VariableScope; declaredName: string | undefined } {
  const defaultEnvFile = join(folder, '.env');
  const paths = input.envFiles ?? (input.fileExists?.(defaultEnvFile) ? [defaultEnvFile] : []);
  const files = paths
    .filter((path) => !context.stored.isImported(path) || context.stored.toProjectFile(path) !== DEFAULT_ENV_FILE)
    .flatMap((path): StackFile[] => {
      const name = toDisplayPath(path);
      try {
        return [{ name, text: input.readFile(isAbsolute(path) ? path : join(folder, path)) }];
      } catch (error) {
        return (
          context.problems.add('ENV_FILE', { file: name, line: 1, column: 1 }, describeReadError(name, error)) ?? []
        );
      }
    });
  // A stored HOME does not override this machine's, which paths with ~ need.
  const stored = [...context.stored.getPlaceholders(DEFAULT_ENV_FILE)].filter(
    ([name]) => name !== 'HOME' || !input.env[name],
  );
  const env = { ...input.env, ...Object.fromEntries(stored) };
  const diagnostics = Object.entries(env).flatMap(([name, value]) => {
    const message = describeUndecodableValue(name, value);
    return message === undefined ? [] : [[name, { message, unreadable: true }] as const];
  });
  const scope = addEnvFiles({ env, diagnostics: new Map(diagnostics) }, files, context.warnings);
  const template =
    nameInFiles === undefined ? undefined : interpolate(nameInFiles, createVariableLookup(scope, context.warnings));
  const nameFromFiles = template && 'text' in template ? template.text : undefined;
  const declaredName = getVariable(scope.env, 'COMPOSE_PROJECT_NAME') || nameFromFiles || undefined;
  const name = input.name ?? declaredName ?? input.defaultName;
  const named = name === undefined ? scope : { ...scope, env: { ...scope.env, COMPOSE_PROJECT_NAME: name } };
  return { scope: named, declaredName };
}

/** Returns the top-level `name`, which is needed before anything else is read. */
function findStackName(files: readonly ParsedFile[]): string | undefined {
  const names = files.flatMap(({ tree }) => {
    const name = tree.entries.get('name')?.value;
    return name?.kind === 'scalar' && typeof name.value === 'string' ? [name.value] : [];
  });
  return names.at(-1);
}

/**
 * As in docker compose, $COMPOSE_PROFILES applies if the command line names no profile. If neither does, the profile ''
 * is active. Files use it for services that run by default, but not once a profile is chosen.
 */
function getActiveProfiles(
  { profiles = [] }: LoadInput,
  { env, used }: VariableScope,
  { stored }: ReadContext,
): ReadonlySet<string> {
  if (profiles.length > 0) return new Set(profiles);
  if (stored.get('COMPOSE_PROFILES')) used?.add('COMPOSE_PROFILES');
  return new Set(
    stored
      .withPlainValues(getVariable(env, 'COMPOSE_PROFILES') ?? '')
      .split(',')
      .map((name) => name.trim()),
  );
}

function collectPositions(tree: StackNode): Map<string, SourcePosition> {
  const positions = new Map<string, SourcePosition>();
  const visit = (node: StackNode, path: string): void => {
    if (node.kind === 'list') for (const [index, item] of node.items.entries()) visit(item, `${path}[${index}]`);
    if (node.kind !== 'map') return;
    for (const { key, keyAt, value } of node.entries.values()) {
      const childPath = path === '' ? key : `${path}.${key}`;
      positions.set(childPath, keyAt);
      visit(value, childPath);
    }
  };
  visit(tree, '');
  return positions;
}

/** The wording for one variable is that of Compose. */
export const formatUnsetWarning = (...names: string[]): string =>
  names.length === 1
    ? `The "${names.join()}" variable is not set. Defaulting to a blank string.`
    : `${names.length} variables are not set. Defaulting to blank strings: ${names.join(', ')}`;

/** Warns about keys without effect. Each is named once, even if several services have it. */
function listIgnoredKeyWarnings(
  tree: MapNode | undefined,
  project: Project,
  { toDeploy, toBuild }: LoadInput,
): Warning[] {
  const used = new Set(tree ? listUsedServiceKeys(tree) : []);
  const ignored = ignoredKeys.filter((key) => used.has(key)) as string[];
  const ignoresBuild = used.has('build') && !toBuild;
  if (ignoresBuild) ignored.push('build');
  if (Object.values(project.services).some(ignoresRestart)) ignored.push('restart');
  const deprecated = [...deprecatedKeys].filter(([key]) => used.has(key)).map(([key, reason]) => `${key}: ${reason}`);
  const warnings: Warning[] = [];
  if (ignored.length > 0)
    warnings.push(createWarning('ignored_options', `Ignoring unsupported options: ${ignored.sort().join(', ')}`));
  if (ignoresBuild && toDeploy)
    warnings.push(
      createWarning(
        'build_not_requested',
        'To build the images and send them to the nodes, use "swarm stack deploy --build"',
      ),
    );
  // Deprecated keys require no action, so a deploy does not repeat the warning each time.
  if (deprecated.length > 0 && !toDeploy)
    warnings.push(createWarning('deprecated_options', `Ignoring deprecated options:\n\n${deprecated.join('\n\n')}`));
  return warnings;
}

function listUsedServiceKeys(tree: MapNode): string[] {
  const services = tree.entries.get('services')?.value;
  if (services?.kind !== 'map') return [];
  return [...services.entries.values()].flatMap(({ value }) => (value.kind === 'map' ? [...value.entries.keys()] : []));
}

/** `deploy.restart_policy` takes precedence over `restart`. */
function ignoresRestart({ restart, deploy }: ServiceConfig): boolean {
  return restart !== undefined && deploy?.restart_policy !== undefined;
}
