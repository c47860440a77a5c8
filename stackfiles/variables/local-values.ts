/** Finds the values that this machine has for a stack, and that a deploy ignores in favour of the stored ones. */
import { join, resolve } from 'node:path';
import { DEFAULT_ENV_FILE, variableName } from '../../model/variables/names.js';
import { variable, type Environment } from '../origin.js';
import type { Project } from '../project.js';
import { parseDotenv } from './dotenv.js';
import { parseEnvFile } from './env-file.js';

/**
 * `login`: the shell has it whether or not its user means it for the stack. `shell` with a `file`: a line of that file
 * builds it from variables of the shell.
 */
export type LocalValue = { name: string; readings: string[] } & (
  | { origin: 'shell' | 'login'; file?: string }
  | { origin: 'file'; file: string; isImported: boolean }
);

/** Logins, shells and the containers of CI runners set these. WSL sets NAME. */
const LOGIN_VARIABLE =
  /^(USER|USERNAME|LOGNAME|NAME|HOST|HOSTNAME|HOME|PWD|OLDPWD|PATH|SHELL|SHLVL|TERM|LANG|LANGUAGE|LC_\w+|TMPDIR|MAIL|EDITOR|PAGER|DISPLAY|CI)$/;

/** As in `LoadInput`. */
interface Input {
  env: Environment;
  envFiles?: readonly string[];
  readFile: (path: string) => string;
  fileExists?: (path: string) => boolean;
}

/** `readings`: an env file may have been imported with or without --raw, so a line can stand for two values. */
export function findLocalValues(input: Input, { source }: Project): LocalValue[] {
  const { stored, folder, usedVariables, uses } = source;
  if (stored.isEmpty) return [];
  // The stack's name and this machine's home folder take precedence over stored values.
  const isUsed = (key: string): boolean => usedVariables.has(key) && key !== 'COMPOSE_PROJECT_NAME' && key !== 'HOME';
  const ofShell = [...stored.of(DEFAULT_ENV_FILE).keys()].filter(isUsed).flatMap((name): LocalValue[] => {
    const value = variable(input.env, name);
    return value === undefined
      ? []
      : [{ name, readings: [value], origin: LOGIN_VARIABLE.test(name) ? 'login' : 'shell' }];
  });
  const read = (path: string, storedAs: string, counts: (key: string) => boolean): LocalValue[] => {
    const file = stored.fileAt(path);
    const isImported = stored.replaces(path) && file === storedAs;
    if (!isImported && stored.of(storedAs).size === 0) return [];
    return readEnvFileValues(readIfPresent(input, path), input.env).flatMap(({ key, ...readings }): LocalValue[] => {
      const name = variableName(storedAs, key);
      if (!counts(key) || !(isImported || stored.get(name))) return [];
      if (isImported && readings.ofShell && stored.get(name))
        return [{ name, readings: readings.ofShell, origin: 'shell', file }];
      return readings.ofFile ? [{ name, readings: readings.ofFile, origin: 'file', file, isImported }] : [];
    });
  };
  const ofInterpolation = (input.envFiles ?? [join(folder, DEFAULT_ENV_FILE)]).flatMap((path) =>
    read(resolve(folder, path), DEFAULT_ENV_FILE, (key) => isUsed(key) && variable(input.env, key) === undefined),
  );
  const ofServices = [...new Set([...uses.recipes.values()].flatMap(({ env_files }) => env_files))].flatMap((file) =>
    read(resolve(folder, file), file, () => true),
  );
  // The later one wins, as in Compose.
  return [...new Map([...ofServices, ...ofInterpolation, ...ofShell].map((one) => [one.name, one])).values()];
}

/** A deploy does not need an imported file, so it may be unreadable. */
function readIfPresent({ readFile, fileExists }: Input, path: string): string {
  try {
    return fileExists?.(path) ? readFile(path) : '';
  } catch {
    return '';
  }
}

/** `ofShell`: the shell changes the line's value. `ofFile`: the line has a value without the shell. */
function readEnvFileValues(text: string, env: Environment): { key: string; ofShell?: string[]; ofFile?: string[] }[] {
  const entries = Object.entries(env).map(([name, value = '']) => [name, value] as const);
  const login = new Map(entries.filter(([name]) => LOGIN_VARIABLE.test(name)));
  const parse = (shell: Environment): Map<string, string> => {
    const { variables, warnings } = parseDotenv(text, shell, login);
    for (const { name } of warnings) variables.delete(name);
    return variables;
  };
  const [alone, withShell] = [parse({}), parse(Object.fromEntries(entries.filter(([name]) => !login.has(name))))];
  const raw = parseEnvFile(text, {}).variables;
  return [...new Set([...alone.keys(), ...withShell.keys()])].map((key) => {
    const [own, changed] = [alone.get(key), withShell.get(key)];
    const orRaw = (value: string): string[] => [...new Set([value, raw.get(key) ?? value])];
    return {
      key,
      ...(own !== undefined && { ofFile: orRaw(own) }),
      ...(changed !== undefined && changed !== own && { ofShell: orRaw(changed) }),
    };
  });
}
