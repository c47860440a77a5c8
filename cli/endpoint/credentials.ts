/** Reads a user's TLS credentials: from one encoded line, a file with that line, or a folder of PEM files. */
import { join, resolve } from 'node:path';
import { hasCode, swarmError } from '../../lib/errors.js';
import { decodeCredentials, isCredentialsLine, type ClientCredentials } from '../../model/access/credentials.js';

/** The file access that this module needs. The CLI's `Io` provides it. */
export interface CredentialFileReader {
  cwd: string;
  readFile(path: string): string;
  isFolder(path: string): boolean;
}

/**
 * `value` is the line that `swarm access add` prints, the path of a file with that line, or the path of a folder with
 * ca.pem, cert.pem and key.pem. `source` names its origin in errors. Throws CREDENTIALS_INVALID or FILE_UNREADABLE.
 */
export function readCredentials(value: string, source: string, files: CredentialFileReader): ClientCredentials {
  if (isCredentialsLine(value)) return decodeCredentials(value, source);
  const path = resolve(files.cwd, value);
  if (!isFolder(path, source, files)) return decodeCredentials(files.readFile(path), path);
  const readPem = (name: string): string => files.readFile(join(path, `${name}.pem`));
  return { ca: readPem('ca'), cert: readPem('cert'), key: readPem('key'), hosts: [] };
}

export const decodeContextCredentials = (name: string, line: string): ClientCredentials =>
  decodeCredentials(line, `the context ${name}`);

function isFolder(path: string, source: string, files: CredentialFileReader): boolean {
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
