/** Parses the addresses of daemons, as users write them: unix://, ssh:// or tcp://. */
import { swarmError } from '../../lib/errors.js';
import { DEFAULT_HOST } from '../connect.js';
import { parseSshAddress, type SshAddress } from '../remote/ssh-address.js';

export type TlsAddress = { kind: 'tls'; text: string; host: string; port: number };
/** `text` is the address as the user wrote it. */
export type DaemonAddress = { kind: 'local'; text: string; path: string } | ({ kind: 'ssh' } & SshAddress) | TlsAddress;

/** Docker's port for TLS. */
const TLS_PORT = 2376;

/**
 * Parses one address, or a comma-separated list. `source` names the flag or variable in errors. Throws INVALID_FIELD.
 */
export function parseAddresses(list: string, source: string): DaemonAddress[] {
  // The path of a socket may have a comma too.
  const texts = list.trim().split(list.startsWith('unix://') ? /\s*,\s*(?=\w+:\/\/)/ : /\s*,\s*/);
  return [...new Set(texts)].map((text) => parseAddress(text, source));
}

function parseAddress(text: string, source: string): DaemonAddress {
  if (text.startsWith('ssh://')) return { kind: 'ssh', ...parseSshAddress(text) };
  const path = /^unix:\/\/(\/.+)$/.exec(text)?.[1];
  if (path !== undefined) return { kind: 'local', text, path };
  if (/^tcp:\/\/[^/@?#]+\/?$/.test(text) && URL.canParse(text)) {
    const { hostname, port } = new URL(text);
    return { kind: 'tls', text, host: hostname.replace(/^\[(.*)\]$/, '$1'), port: Number(port || TLS_PORT) };
  }
  const expected = `ssh://[USER@]HOST[:PORT], tcp://HOST[:PORT], or a local socket such as ${DEFAULT_HOST}`;
  throw swarmError('INVALID_FIELD', { field: source, value: text, expected });
}
