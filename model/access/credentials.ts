/**
 * Everything that a client needs to reach a swarm over the network. It is encoded as one line, which fits into a secret
 * of a CI pipeline.
 */
import { brotliCompressSync, brotliDecompressSync } from 'node:zlib';
import { swarmError } from '../../lib/errors.js';

export interface ClientCredentials {
  /** The root CA of the managers' certificates, in PEM. */
  ca: string;
  cert: string;
  key: string;
  /** Where managers served the API when the certificate was issued, e.g. "tcp://10.0.0.1:2376". */
  hosts: string[];
}

const PREFIX = 'SWMCRT-1-';
const DECODED_BYTES_MAX = 64 * 1024;

/** The result contains only characters that GitLab can mask in a job's log. */
export const encodeCredentials = ({ ca, cert, key, hosts }: ClientCredentials): string =>
  PREFIX + brotliCompressSync(JSON.stringify({ ca, cert, key, hosts })).toString('base64url');

export const isCredentialsLine = (text: string): boolean => text.startsWith(PREFIX);

/** Ignores the whitespace that copy and paste adds. `source` names the origin in errors. Throws CREDENTIALS_INVALID. */
export function decodeCredentials(text: string, source: string): ClientCredentials {
  const line = text.replace(/\s+/g, '');
  if (!isCredentialsLine(line))
    throw swarmError('CREDENTIALS_INVALID', { source, why: `they do not begin with ${PREFIX}` });
  const decoded = tryUnpack(line.slice(PREFIX.length));
  if (!isCredentials(decoded))
    throw swarmError('CREDENTIALS_INVALID', { source, why: 'they are cut short or changed' });
  return decoded;
}

function tryUnpack(packed: string): unknown {
  try {
    const bytes = brotliDecompressSync(Buffer.from(packed, 'base64url'), { maxOutputLength: DECODED_BYTES_MAX });
    return JSON.parse(bytes.toString());
  } catch {
    return undefined;
  }
}

function isCredentials(value: unknown): value is ClientCredentials {
  const { ca, cert, key, hosts } = (value ?? {}) as Partial<Record<keyof ClientCredentials, unknown>>;
  return Array.isArray(hosts) && [ca, cert, key, ...(hosts as unknown[])].every((field) => typeof field === 'string');
}
