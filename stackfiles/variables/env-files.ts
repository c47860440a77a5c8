/** Loads the env files, such as `.env`, whose variables stack files may refer to. */
import { join, relative } from 'node:path';
import { swarmError } from '../../lib/errors.js';
import { plural } from '../../lib/format.js';
import { parseDotenv } from './dotenv.js';
import type { Remark, Variables } from '../origin.js';
import type { StackFile } from '../problems.js';

/** How many line numbers a warning lists. Further lines are only counted. */
const LINES_NAMED = 5;

/**
 * Returns `base` with the variables of the files. A variable of `base` takes precedence over the files, and a later
 * file over an earlier one. A mistake in these files stops a stack only if the stack refers to that variable. Returns
 * `base` itself if the files add nothing. Throws FILE_UNREADABLE for a file that cannot be read to its end.
 */
export function addEnvFiles(base: Variables, files: readonly StackFile[], warnings: Set<string>): Variables {
  const found = new Map<string, string>();
  const remarks = new Map<string, Remark>();
  for (const { name: path, text } of files) {
    const { variables, errors, warnings: doubts } = parseDotenv(text, base.env, found);
    const excess = errors.find(({ cause }) => cause === 'limit');
    if (excess) throw swarmError('FILE_UNREADABLE', { path, detail: `line ${excess.line}: ${excess.message}` });
    for (const [name, value] of variables) {
      found.set(name, value);
      remarks.delete(name);
    }
    for (const { line, name, message } of doubts) {
      if (variables.has(name)) remarks.set(name, { message: `${path}:${line}: ${message}`, unreadable: false });
    }
    for (const { line, name, message } of errors) {
      if (name === undefined || variables.has(name)) continue;
      found.delete(name);
      remarks.set(name, { message: `${path}:${line}: ${message}`, unreadable: true });
      warnings.add(`${path}:${line}: ${message}: ${name} is left out`);
    }
    const lines = errors.filter(({ name }) => name === undefined).map(({ line }) => line);
    if (lines.length > 0) warnings.add(`${path}: left out what is not NAME=value: ${linesText(lines)}`);
  }
  for (const known of [found, remarks]) {
    for (const name of known.keys()) if (Object.hasOwn(base.env, name)) known.delete(name);
  }
  if (found.size + remarks.size === 0) return base;
  return {
    env: { ...Object.fromEntries(found), ...base.env },
    remarks: remarks.size === 0 ? base.remarks : new Map([...remarks, ...base.remarks]),
  };
}

function linesText(lines: readonly number[]): string {
  const named = lines.slice(0, LINES_NAMED).join(', ');
  const more = lines.length - LINES_NAMED;
  return `${plural(lines.length, 'line')} ${named}${more > 0 ? ` and ${more} more` : ''}`;
}

/** Returns a file's path for messages: a relative path if the file is in the current folder. */
export function shownPath(path: string): string {
  const shown = relative('', path);
  return shown.startsWith('..') ? path : shown;
}

/**
 * Returns an error message if the path is a URL, which only `docker compose` could fetch. Returns undefined for other
 * paths, and if such a file exists in `folder`.
 */
export function remoteFile(
  path: string,
  folder: string,
  { fileExists }: { fileExists: (path: string) => boolean },
): string | undefined {
  if (!/^((oci|https?|git|ssh):\/\/|git@|github\.com\/)/.test(path) || fileExists(join(folder, path))) return undefined;
  return `"${path}" is not on this machine, and nothing is read from the network: save a copy, and write its path`;
}
