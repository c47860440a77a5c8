/** Parses env files in Docker's simple format, and defines the results that all parsers of env files return. */
import { formatShortList } from '../../lib/short-list.js';
import { describeUndecodableValue } from '../../model/variables/values.js';
import { createWarning, type Warning } from '../../model/warnings/warning.js';
import { getVariable, type Environment } from '../origin.js';

/**
 * How the short form of `env_file` is read. `docker`: values are literal, as in `docker stack deploy`. `compose`: they
 * may have quotes, comments and variables.
 */
export type EnvFileDialect = 'docker' | 'compose';

/** A mistake in an env file. Lines count from 1. */
export interface EnvFileError {
  line: number;
  message: string;
  /** The variable whose value cannot be read. */
  name?: string;
  /**
   * `limit`: the expansion limit was exceeded, and the rest of the file is not read. With either cause, the message
   * quotes nothing from the file.
   */
  cause?: 'limit' | 'encoding';
}

/** How one item of a service's `env_file` was resolved. */
export interface EnvFileUse {
  /** The file's path, relative to the project folder, even if an included file names it. */
  file: string;
  /** The keys whose values were read from this machine. */
  localKeys: string[];
  /** For each key whose value refers to unset variables: their names. */
  unset: Map<string, string>;
  /**
   * Why the local file was not read, or undefined if it was. `file`: the variables that the cluster stores for the
   * stack replace it. `optional file`: it is optional and missing.
   */
  gap: 'file' | 'optional file' | undefined;
}

/** The content of an env file. */
export interface EnvFile {
  variables: Map<string, string>;
  /** Problems of the lines that were skipped. */
  errors: EnvFileError[];
  /** Problems of the lines whose values refer to unset variables. */
  warnings: (EnvFileError & { name: string; unset: string[] })[];
}

/**
 * Reads an env file with one NAME=value per line. Blank lines and lines that start with # are ignored. Quotes and
 * spaces are part of the value. A NAME alone takes its value from `env`, and is left out if `env` has none (docker/cli
 * pkg/kvfile).
 */
export function parseEnvFile(text: string, env: Environment): EnvFile {
  const file: EnvFile = { variables: new Map(), errors: [], warnings: [] };
  for (const [index, raw] of text.split(/\r?\n/).entries()) {
    const line = raw.trimStart();
    if (line === '' || line.startsWith('#')) continue;
    const equals = line.indexOf('=');
    const name = equals === -1 ? line : line.slice(0, equals);
    const failure = name === '' ? `no variable name on line "${line}"` : `variable "${name}" contains white space`;
    if (name === '' || /[ \t]/.test(name)) file.errors.push({ line: index + 1, message: failure });
    else {
      const value = equals === -1 ? getVariable(env, name) : line.slice(equals + 1);
      const message = equals === -1 ? describeUndecodableValue(name, value) : undefined;
      if (message !== undefined) file.errors.push({ line: index + 1, name, message, cause: 'encoding' });
      else if (value !== undefined) file.variables.set(name, value);
    }
  }
  return file;
}

/** Warns about each file of `ProjectSource.ambiguousEnvFiles`. `reason` says why Docker's dialect applies. */
export const listLiteralEnvFileWarnings = (
  files: ReadonlyMap<string, ReadonlySet<string>>,
  reason: string,
): Warning[] =>
  [...files].map(([file, names]) =>
    createWarning(
      'env_file_read_as_docker',
      `${file} gives other values than in Compose for ${formatShortList([...names].sort())}. ` +
        `Quotes, "$", "#" and outer spaces stay in the values, since ${reason}. ` +
        `To read the file as Compose does, list it in env_file as "- path: FILE". To keep the values, add "format: raw" below that`,
    ),
  );
