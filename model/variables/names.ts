/** The names of stored variables, and of the secrets that hold their values. Pure. */
import { posix } from 'node:path';
import { swarmError } from '../../lib/errors.js';

/** The env file whose variables are also used for `${NAME}` in stack files. */
export const DEFAULT_ENV_FILE = '.env';

/** A deploy gives this variable the id of the git commit that has its files. */
export const COMMIT_VARIABLE = 'SWARM_COMMIT';

/**
 * Whether the variable holds a setting of the command, and so cannot be sealed. A stored HOME counts only where the
 * shell has none, as for a followed branch, so the local files do not show that it must be plain.
 */
export const isCommandVariable = (key: string): boolean => key.startsWith('COMPOSE_') || key === 'HOME';

const KEY_PATTERN = /^[\p{L}\p{N}_.[\]-]{1,200}$/u;
const FILE_PATTERN = /^[\p{L}\p{N}_./@+ -]{1,200}$/u;

/**
 * Returns a variable's full name. For a variable of `.env`, that is just its key. For any other env file, the file's
 * path comes first: `db.env:PASSWORD`.
 */
export const formatVariableName = (file: string, key: string): string =>
  file === DEFAULT_ENV_FILE ? key : `${file}:${key}`;

export function splitVariableName(name: string): { file: string; key: string } {
  const colon = name.indexOf(':');
  return { file: colon < 0 ? DEFAULT_ENV_FILE : name.slice(0, colon), key: name.slice(colon + 1) };
}

/** Returns the path in normal form. Throws INVALID_FIELD. */
export function parseEnvFilePath(value: string): string {
  if (FILE_PATTERN.test(value)) return posix.normalize(value);
  throw swarmError('INVALID_FIELD', { field: 'env file', value, expected: 'a path such as config/db.env' });
}

/** Returns the name in normal form. Throws INVALID_FIELD. */
export function parseVariableName(value: string): string {
  const { file, key } = splitVariableName(value);
  if (KEY_PATTERN.test(key)) return formatVariableName(parseEnvFilePath(file), key);
  throw swarmError('INVALID_FIELD', { field: 'variable', value, expected: 'a name such as DB_PASSWORD' });
}

/** One version of a variable. */
export interface VariableVersionRef {
  stack: string;
  name: string;
  version: number;
}

/**
 * Returns the name of the secret that holds a variable's value. It contains a slash, which users cannot put into the
 * name of a secret, so they cannot forge a value.
 */
export const formatVariableSecretName = ({ stack, name, version }: VariableVersionRef): string =>
  `${stack}/${name}.v${version}`;

/** Returns undefined for an ordinary secret. */
export function parseVariableSecretName(secretName: string): VariableVersionRef | undefined {
  const [, stack, name = '', version] = /^([^/]+)\/(.+)\.v(\d+)$/.exec(secretName) ?? [];
  return stack === undefined ? undefined : { stack, name, version: Number(version) };
}

export const isVariableSecret = ({ spec }: { spec: { name: string } }): boolean => spec.name.includes('/');
