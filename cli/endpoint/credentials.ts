/** Reads a user's TLS credentials: from one encoded line, a file with that line, or a folder of PEM files. */
import { join, resolve } from 'node:path';
import { hasCode, swarmError } from '../../lib/errors.js';
import { decodeCredentials, isCredentialsLine, type Credentials } from '../../model/access/credentials.js';

/** The file access that this module needs. The CLI's `Io` provides it. */
export interface Files {
  cwd: string;
  readFile(path: string): string;
  isFolder(path: string): boolean;
}

/**
 * `value` is the line that `swarm access add` prints, the path of a file with that line, or the path of a folder with
 * ca.pem, cert.pem and key.pem. `source` names its origin in errors. Throws CREDENTIALS_INVALID or FILE_UNREADABLE.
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
    // The error must not show the value, which may be a secret whose prefix is missing.
    throw swarmError('CREDENTIALS_INVALID', {
      source,
      why: 'the value is not a credentials line, and no file or folder has that name',
    });
  }
}
