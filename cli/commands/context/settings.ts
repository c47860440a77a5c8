/**
 * The operands and flags that `context create` and `context update` share. A context is a named list of managers'
 * addresses, with optional credentials.
 */
import type { Command } from 'commander';
import { swarmError } from '../../../lib/errors.js';
import { decodeCredentials, encodeCredentials, type ClientCredentials } from '../../../model/access/credentials.js';
import type { Io } from '../../app.js';
import { parseAddresses } from '../../endpoint/address.js';
import type { ConnectionContext } from '../../endpoint/contexts.js';
import { readCredentials } from '../../endpoint/credentials.js';

export interface ContextFlags {
  credentials?: string;
  description?: string;
}

export const addContextOptions = (command: Command): Command =>
  command
    .argument(
      '[address...]',
      'managers, in the order in which they are tried: ssh://[USER@]HOST[:PORT] or tcp://HOST[:PORT]',
    )
    .option(
      '--credentials <path>',
      'For tcp://: a file with the line of "swarm access add", "-" for standard input, or a folder with the .pem files',
    )
    .option('--description <text>', 'Description of the context');

/**
 * Returns `current` with the given addresses and flags applied. If there is no address at all, uses the addresses in
 * the credentials.
 */
export async function applyContextFlags(
  io: Io,
  current: ConnectionContext,
  addresses: readonly string[],
  { credentials: path, description = current.description }: ContextFlags,
): Promise<ConnectionContext> {
  const credentials = path === undefined ? undefined : await loadCredentials(io, path);
  const list = [addresses, current.hosts, credentials?.hosts ?? []].find(({ length }) => length > 0);
  if (!list && credentials)
    throw swarmError('CREDENTIALS_NO_HOST', { source: '--credentials', how: 'give an address after the name' });
  if (!list) throw swarmError('MISSING_FIELD', { field: 'an address', expected: 'such as ssh://root@10.0.0.1' });
  const hosts = list.flatMap((address) => parseAddresses(address, 'address')).map(({ text }) => text);
  return { ...current, description, hosts, ...(credentials && { credentials: encodeCredentials(credentials) }) };
}

async function loadCredentials(io: Io, path: string): Promise<ClientCredentials> {
  if (path !== '-') return readCredentials(path, '--credentials', io);
  return decodeCredentials(await io.readSecret('Please enter the credentials: '), 'standard input');
}
