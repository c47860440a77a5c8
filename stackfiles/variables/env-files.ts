/** Loads the env files, such as `.env`, whose variables stack files may refer to. */
import { join, relative } from 'node:path';
import { swarmError } from '../../lib/errors.js';
import { pluralize } from '../../lib/format.js';
import { DEFAULT_ENV_FILE } from '../../model/variables/names.js';
import { createWarning, type Warning } from '../../model/warnings/warning.js';
import { parseDotenv } from './dotenv.js';
import { describeEncryptedEnvFile, findEncryptionTool, SOPS_VALUE_PREFIX } from '../encrypted-files.js';
import { ANY_UNSET_VARIABLE, type VariableDiagnostic, type VariableScope } from '../origin.js';
import type { StackFile } from '../problems.js';

/** How many line numbers a warning lists. Further lines are only counted. */
const LINES_LISTED_MAX = 5;

/**
 * Returns `base` with the variables of the files. A variable of `base` takes precedence over the files, and a later
 * file over an earlier one. A mistake in a variable's line, or an encrypted value, is recorded in `diagnostics`, and
 * is an error only if a stack file refers to that variable. Returns `base` itself if the files add nothing. Throws
 * FILE_UNREADABLE for a file that cannot be read to its end.
 */
export function addEnvFiles(base: VariableScope, files: readonly StackFile[], warnings: Set<Warning>): VariableScope {
  const values = new Map<string, string>();
  const diagnostics = new Map<string, VariableDiagnostic>();
  for (const { name: path, text } of files) {
    const tool = findEncryptionTool(text);
    const encrypted = tool && { message: describeEncryptedEnvFile({ path, tool }, DEFAULT_ENV_FILE), unreadable: true };
    if (encrypted && tool === 'git-crypt') {
      // It hides the names too, so it may define or override any variable.
      values.clear();
      diagnostics.set(ANY_UNSET_VARIABLE, encrypted);
      continue;
    }
    const { variables, errors, warnings: lineWarnings } = parseDotenv(text, base.env, values);
    const limitError = errors.find(({ cause }) => cause === 'limit');
    if (limitError)
      throw swarmError('FILE_UNREADABLE', { path, detail: `line ${limitError.line}: ${limitError.message}` });
    for (const [name, value] of variables) {
      values.set(name, value);
      diagnostics.delete(name);
      if (!encrypted || !value.startsWith(SOPS_VALUE_PREFIX)) continue;
      values.delete(name);
      diagnostics.set(name, encrypted);
    }
    for (const { line, name, message } of lineWarnings) {
      if (variables.has(name)) diagnostics.set(name, { message: `${path}:${line}: ${message}`, unreadable: false });
    }
    for (const { line, name, message } of errors) {
      if (name === undefined || variables.has(name)) continue;
      values.delete(name);
      diagnostics.set(name, { message: `${path}:${line}: ${message}`, unreadable: true });
      warnings.add(createWarning('env_line_left_out', `${path}:${line}: ${message}: ${name} is left out`));
    }
    const lines = errors.filter(({ name }) => name === undefined).map(({ line }) => line);
    if (lines.length > 0)
      warnings.add(
        createWarning('env_lines_unreadable', `${path}: left out what is not NAME=value: ${formatLineNumbers(lines)}`),
      );
  }
  for (const map of [values, diagnostics]) {
    for (const name of map.keys()) if (Object.hasOwn(base.env, name)) map.delete(name);
  }
  if (values.size + diagnostics.size === 0) return base;
  return {
    env: { ...Object.fromEntries(values), ...base.env },
    diagnostics: diagnostics.size === 0 ? base.diagnostics : new Map([...diagnostics, ...base.diagnostics]),
  };
}

function formatLineNumbers(lines: readonly number[]): string {
  const listed = lines.slice(0, LINES_LISTED_MAX).join(', ');
  const more = lines.length - LINES_LISTED_MAX;
  return `${pluralize(lines.length, 'line')} ${listed}${more > 0 ? ` and ${more} more` : ''}`;
}

/** Returns a file's path for messages: a relative path if the file is in the current folder. */
export function toDisplayPath(path: string): string {
  const relativePath = relative('', path);
  return relativePath.startsWith('..') ? path : relativePath;
}

/**
 * Returns an error message if the path is a URL, which only `docker compose` could fetch. Returns undefined for other
 * paths, and if such a file exists in `folder`.
 */
export function findRemoteFileProblem(
  path: string,
  folder: string,
  { fileExists }: { fileExists: (path: string) => boolean },
): string | undefined {
  if (!/^((oci|https?|git|ssh):\/\/|git@|github\.com\/)/.test(path) || fileExists(join(folder, path))) return undefined;
  return `"${path}" is not on this machine, and nothing is read from the network: save a copy, and write its path`;
}
