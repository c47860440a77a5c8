/**
 * Finds the values in this machine's shell and env files that a deploy ignores, because the variables that the cluster
 * stores for the stack take precedence. An imported env file is one whose variables were copied into the cluster. A
 * `Project` is the stack as its Compose files describe it, and its `source.stored` has the cluster's variables.
 */
import { join, resolve } from 'node:path';
import { DEFAULT_ENV_FILE, formatVariableName } from '../../model/variables/names.js';
import { findEncryptionTool } from '../encrypted-files.js';
import { getVariable, type Environment } from '../origin.js';
import type { Project } from '../project.js';
import { findDerivations, parseDotenv } from './dotenv.js';
import { parseEnvFile } from './env-file.js';

/**
 * A local value of a stored variable. `readings` has up to two interpretations of the value, since an env file may have
 * been imported with or without --raw, which keeps quotes and "$" literally. `origin` is one of:
 * - `login`: a standard variable of the shell, such as USER, which the user may not mean for the stack.
 * - `shell`: any other variable of the shell. `dependents` are the stored variables in use that an import has computed
 *   from it.
 * - `derived`: a line of an imported file computes the value from the shell variables `sources`.
 * - `file`: a line of an env file.
 */
export type LocalValue = { name: string; readings: string[] } & (
  | { origin: 'login' }
  | { origin: 'shell'; isUsed: boolean; dependents: string[] }
  | { origin: 'derived'; file: string; sources: string[] }
  | { origin: 'file'; file: string; isImported: boolean }
);

/** Logins, shells and the containers of CI runners set these. WSL sets NAME. */
const LOGIN_VARIABLE =
  /^(USER|USERNAME|LOGNAME|NAME|HOST|HOSTNAME|HOME|PWD|OLDPWD|PATH|SHELL|SHLVL|TERM|LANG|LANGUAGE|LC_\w+|TMPDIR|MAIL|EDITOR|PAGER|DISPLAY|CI)$/;

/** The fields of `LoadInput` that this file needs. `settings`: the values that the deploy sets with `--set-env`. */
interface LocalValueInput {
  env: Environment;
  settings?: Environment;
  envFiles?: readonly string[];
  readFile: (path: string) => string;
  fileExists?: (path: string) => boolean;
}

/** Returns the paths in `env_file` of all services. A service's recipe records how its environment is computed. */
export const listServiceEnvFiles = ({ source }: Project): string[] => [
  ...new Set([...source.uses.recipes.values()].flatMap(({ env_files }) => env_files)),
];

/** Returns the stored variables that the files use, and that an import has computed from other variables. */
export function listDerivedVariables(project: Project): { name: string; sources: string[] }[] {
  const { stored, usedVariables } = project.source;
  const names = listServiceEnvFiles(project).flatMap((file) =>
    [...stored.getPlaceholders(file).keys()].map((key) => formatVariableName(file, key)),
  );
  return [...new Set([...usedVariables, ...names])]
    .map((name) => ({ name, sources: stored.get(name)?.derived_from ?? [] }))
    .filter(({ sources }) => sources.length > 0);
}

export function findLocalValues(input: LocalValueInput, project: Project): LocalValue[] {
  const { stored, folder, usedVariables } = project.source;
  if (stored.isEmpty) return [];
  const { settings = {} } = input;
  const env = { ...input.env, ...settings };
  const isSetByDeploy = (name: string): boolean => getVariable(settings, name) !== undefined;
  // The stack's name and this machine's home folder take precedence over stored values.
  const isUsed = (key: string): boolean => usedVariables.has(key) && key !== 'COMPOSE_PROJECT_NAME' && key !== 'HOME';
  const derived = listDerivedVariables(project).filter(({ name }) => !isSetByDeploy(name));
  const names = new Set([
    ...stored.getPlaceholders(DEFAULT_ENV_FILE).keys(),
    ...derived.flatMap(({ sources }) => sources),
  ]);
  const fromShell = [...names].flatMap((name): LocalValue[] => {
    const value = getVariable(env, name);
    if (value === undefined) return [];
    const local = {
      name,
      readings: [value],
      isUsed: isUsed(name) && stored.get(name) !== undefined && !isSetByDeploy(name),
    };
    if (LOGIN_VARIABLE.test(name) && !isSetByDeploy(name)) return local.isUsed ? [{ ...local, origin: 'login' }] : [];
    const dependents = derived.filter(({ sources }) => sources.includes(name)).map((item) => item.name);
    return local.isUsed || dependents.length > 0 ? [{ ...local, origin: 'shell', dependents }] : [];
  });
  /** Returns the local values in one env file. `storedAs`: the file under which the cluster stores its variables. */
  const readLocalFile = (path: string, storedAs: string, isRelevant: (key: string) => boolean): LocalValue[] => {
    const file = stored.toProjectFile(path);
    const isImported = stored.isImported(path) && file === storedAs;
    if (!isImported && stored.getPlaceholders(storedAs).size === 0) return [];
    const text = readIfPresent(input, path);
    const derivations = findDerivations(text, new Map(Object.entries(env).map(([name, value = '']) => [name, value])));
    const listShellSources = (key: string): string[] =>
      (derivations.get(key)?.sources ?? [key]).filter(
        (item) => getVariable(env, item) !== undefined && !LOGIN_VARIABLE.test(item),
      );
    return readEnvFileValues(text, env).flatMap(({ key, ...readings }): LocalValue[] => {
      const name = formatVariableName(storedAs, key);
      if (!isRelevant(key) || isSetByDeploy(name) || !(isImported || stored.get(name))) return [];
      if (isImported && readings.ofShell && stored.get(name))
        return [{ name, readings: readings.ofShell, origin: 'derived', file, sources: listShellSources(key) }];
      return readings.ofFile ? [{ name, readings: readings.ofFile, origin: 'file', file, isImported }] : [];
    });
  };
  const fromInterpolationFiles = (input.envFiles ?? [join(folder, DEFAULT_ENV_FILE)]).flatMap((path) =>
    readLocalFile(resolve(folder, path), DEFAULT_ENV_FILE, (key) => isUsed(key) && getVariable(env, key) === undefined),
  );
  const fromServiceFiles = listServiceEnvFiles(project).flatMap((file) =>
    readLocalFile(resolve(folder, file), file, () => true),
  );
  // For each name the last value wins, which gives the precedence of Compose.
  return [
    ...new Map(
      [...fromServiceFiles, ...fromInterpolationFiles, ...fromShell].map((item) => [item.name, item]),
    ).values(),
  ];
}

/**
 * Returns the file's text, or "" if it is missing, unreadable or encrypted. That is no error, since a deploy does not
 * need a file that has been imported.
 */
function readIfPresent({ readFile, fileExists }: LocalValueInput, path: string): string {
  try {
    const text = fileExists?.(path) ? readFile(path) : '';
    return findEncryptionTool(text) ? '' : text;
  } catch {
    return '';
  }
}

/**
 * Parses an env file. For each key, `ofFile` has its possible values without the shell's variables, and `ofShell` those
 * with them, if they differ.
 */
function readEnvFileValues(text: string, env: Environment): { key: string; ofShell?: string[]; ofFile?: string[] }[] {
  const entries = Object.entries(env).map(([name, value = '']) => [name, value] as const);
  const login = new Map(entries.filter(([name]) => LOGIN_VARIABLE.test(name)));
  const parse = (shell: Environment): Map<string, string> => {
    const { variables, warnings } = parseDotenv(text, shell, login);
    for (const { name } of warnings) variables.delete(name);
    return variables;
  };
  const [withoutShell, withShell] = [
    parse({}),
    parse(Object.fromEntries(entries.filter(([name]) => !login.has(name)))),
  ];
  const raw = parseEnvFile(text, {}).variables;
  return [...new Set([...withoutShell.keys(), ...withShell.keys()])].map((key) => {
    const [fileValue, shellValue] = [withoutShell.get(key), withShell.get(key)];
    const withRawValue = (value: string): string[] => [...new Set([value, raw.get(key) ?? value])];
    return {
      key,
      ...(fileValue !== undefined && { ofFile: withRawValue(fileValue) }),
      ...(shellValue !== undefined && shellValue !== fileValue && { ofShell: withRawValue(shellValue) }),
    };
  });
}
