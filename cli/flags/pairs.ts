/** Parses the key=value arguments of command-line flags: labels, driver options, environment variables and filters. */
import { swarmError } from '../../lib/errors.js';
import { parseEnvFile } from '../../stackfiles/variables/env-file.js';

type Environment = Readonly<Record<string, string | undefined>>;

/** Splits "key=value" at the first "=". Without "=", the value is "". */
export function splitPair(text: string): [key: string, value: string] {
  const separator = text.indexOf('=');
  return separator < 0 ? [text, ''] : [text.slice(0, separator), text.slice(separator + 1)];
}

/** Parses key=value pairs, such as labels and driver options. For a repeated key, the last value wins. */
export function parsePairs(flag: string, texts: readonly string[]): Record<string, string> {
  const pairs: Record<string, string> = {};
  for (const text of texts) {
    const [key, value] = splitPair(text);
    if (key === '' || /\s/.test(key))
      throw swarmError('INVALID_FIELD', { field: flag, value: text, expected: 'must be key=value' });
    pairs[key] = value;
  }
  return pairs;
}

/**
 * Adds variables to a list of NAME=value, replacing earlier variables of the same name. A bare NAME takes its value
 * from `shellEnv`, or stays without a value if it is not set there, as in Docker.
 */
export function addEnv(
  flag: string,
  existing: readonly string[],
  added: readonly string[],
  shellEnv: Environment,
): string[] {
  const env = new Map(existing.map((entry) => [splitPair(entry)[0], entry]));
  for (const text of added) {
    const [name] = splitPair(text);
    if (name === '') throw swarmError('INVALID_FIELD', { field: flag, value: text, expected: 'must be NAME=value' });
    const value = shellEnv[name];
    env.delete(name);
    env.set(name, text.includes('=') || value === undefined ? text : `${name}=${value}`);
  }
  return [...env.values()];
}

/** Returns the variables of an env file, as NAME=value. */
export function readEnvFile(path: string, content: string, shellEnv: Environment): string[] {
  const { variables, errors } = parseEnvFile(content, shellEnv);
  const [error] = errors;
  if (!error) return [...variables].map(([name, value]) => `${name}=${value}`);
  throw swarmError('INVALID_FIELD', {
    field: '--env-file',
    value: path,
    expected: `line ${error.line}: ${error.message}`,
  });
}

/** Converts Docker's filters, "key=value", into the form of the API. */
export function parseFilters(texts: readonly string[]): Record<string, { values: string[] }> {
  const filters: Record<string, { values: string[] }> = {};
  for (const text of texts) {
    const [key, value] = splitPair(text);
    if (key === '' || !text.includes('=')) {
      throw swarmError('INVALID_FIELD', { field: '--filter', value: text, expected: 'must be key=value' });
    }
    (filters[key.toLowerCase()] ??= { values: [] }).values.push(value);
  }
  return filters;
}
