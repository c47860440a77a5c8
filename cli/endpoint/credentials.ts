/** Credentials in the forms in which users have them. */
import { join, resolve } from 'node:path';
import { hasCode, swarmError } from '../../lib/errors.js';
import { decodeCredentials, isCredentialsLine, type Credentials } from '../../model/access/credentials.js';

/** See `Io`. */
export interface Files {
  cwd: string;
  readFile(path: string): string;
  isFolder(path: string): boolean;
}

/**
 * `given`: the line of `swarm access add`, the path of a file with it, or that of a folder with ca.pem, cert.pem and
 * key.pem. Throws CREDENTIALS_INVALID or FILE_UNREADABLE.
 */
export function readCredentials(given: string, source: string, files: Files): Credentials {
  if (isCredentialsLine(given)) return decodeCredentials(given, source);
  const path = resolve(files.cwd, given);
  if (!isFolder(path, source, files)) return decodeCredentials(files.readFile(path), path);
  const pem = (name: string): string => files.readFile(join(path, `${name}.pem`));
  return { ca: pem('ca'), cert: pem('cert'), key: pem('key'), hosts: [] };
}

export const contextCredentials = (name: string, line: string): Credentials =>
  decodeCredentials(line, `the context ${name}`);

function isFolder(path: string, source: string, files: Files): boolean {
  try {
    return files.isFolder(path);
  } catch (error) {
    if (!hasCode(error, 'FILE_UNREADABLE')) throw error;
    // The error does not show the value, which may be a secret without its beginning.
    throw swarmError('CREDENTIALS_INVALID', {
      source,
      why: 'the value is not a credentials line, and no file or folder has that name',
    });
  }
}
