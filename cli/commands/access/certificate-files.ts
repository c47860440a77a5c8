/** Writes a client certificate as the files that Docker's clients read. */
import { X509Certificate } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { swarmError } from '../../../lib/errors.js';
import { ensureFolder } from '../../../lib/files.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import type { ClientCredentials } from '../../../model/access/credentials.js';
import { writePrivateFile } from '../../private-file.js';

const FILES = { 'ca.pem': 'ca', 'cert.pem': 'cert', 'key.pem': 'key' } as const;

/** Throws FILE_UNWRITABLE. */
export async function writeCertificate(folder: string, files: Omit<ClientCredentials, 'hosts'>): Promise<void> {
  ensureFolder(folder);
  ensureNoForeignFiles(folder, files.ca);
  for (const [file, part] of Object.entries(FILES)) await writePrivateFile(join(folder, file), files[part]);
}

/** Returns the docker command that creates a Docker context from the files in `folder`. `manager` is "host:port". */
export function formatDockerContextCommand(name: string, manager: string, folder: string): string {
  const paths = Object.entries(FILES).map(([file, part]) => `${part}=${basename(folder)}/${file}`);
  // The docker command parses the value as a CSV line.
  const line = [`host=tcp://${manager}`, ...paths]
    .map((field) => (/[",\n]/.test(field) ? `"${field.replaceAll('"', '""')}"` : field))
    .join();
  const endpoint = /["$`\\!\p{Cc}]/u.test(line) ? shellQuote(line) : `"${line}"`;
  return `docker context create ${shellQuote(name)} --docker ${endpoint}`;
}

/** Refuses to replace files of another swarm: they may be the user's only access to that swarm. */
function ensureNoForeignFiles(folder: string, rootCertificate: string): void {
  const existing = Object.keys(FILES).filter((file) => existsSync(join(folder, file)));
  const existingSwarm = existing.includes('ca.pem') ? getSwarmSubject(readFileSync(join(folder, 'ca.pem'))) : undefined;
  if (existing.length === 0 || existingSwarm === getSwarmSubject(rootCertificate)) return;
  const detail = `${existing.join(', ')} in it ${existing.length === 1 ? 'is' : 'are'} not of this swarm. Remove what you no longer need, or choose another folder with --out`;
  throw swarmError('FILE_UNWRITABLE', { path: folder, detail });
}

/**
 * Returns the subject of a root certificate, which identifies the swarm: it contains the swarm's id, and stays the same
 * when "swarm api revoke" revokes client certificates. Returns undefined if the input is not a certificate.
 */
function getSwarmSubject(rootCertificate: Uint8Array | string): string | undefined {
  try {
    return new X509Certificate(rootCertificate).subject;
  } catch {
    return undefined;
  }
}
