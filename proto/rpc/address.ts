/** Parses and formats network addresses ("host:port") and server names. */
import { isIP } from 'node:net';
import { swarmError } from '../../lib/errors.js';

export interface HostPort {
  host: string;
  port: number;
}

/** Parses "host:port" or "[v6]:port". `field` names the value in the error. Throws INVALID_FIELD. */
export function parseAddr(addr: string, field = 'address'): HostPort {
  const match = /^(?:\[([0-9a-fA-F:.]+(?:%[^\s/\]]+)?)\]|([^\s:[\]]+)):(\d{1,5})$/.exec(addr);
  const port = Number(match?.[3]);
  const host = match?.[1] ?? match?.[2];
  if (!host || port > 65535) throw swarmError('INVALID_FIELD', { field, value: addr, expected: 'host:port' });
  return { host, port };
}

/**
 * Parses the address at which a server listens: as `parseAddr`, or ":port" for all addresses of this host.
 * `examplePort` appears in the error. Throws INVALID_FIELD.
 */
export function parseListenAddr(text: string, flag: string, examplePort: number): HostPort {
  try {
    return text.startsWith(':') ? { ...parseAddr(`all${text}`), host: '' } : parseAddr(text);
  } catch {
    const expected = `ADDRESS:PORT, such as 10.0.0.1:${examplePort}, or :${examplePort} for all addresses of this host`;
    throw swarmError('INVALID_FIELD', { field: flag, value: text, expected });
  }
}

/** Parses names that clients use for a server, separated by commas. Throws INVALID_FIELD. */
export function parseServerNames(text: string, flag: string): string[] {
  const names = text.split(',').map((name) => name.trim());
  const isName = (name: string): boolean => isIP(name) !== 0 || /^[a-z\d]([a-z\d.-]*[a-z\d])?$/i.test(name);
  if (names.every(isName)) return names;
  const expected = 'names and IP addresses without ports, separated by commas, such as swarm.example.com,203.0.113.7';
  throw swarmError('INVALID_FIELD', { field: flag, value: text, expected });
}

/**
 * Throws INVALID_FIELD if `--api-name` (the names under which clients reach the Docker API) is given without `--api`
 * (which serves that API over the network).
 */
export function checkApiName(names: string | undefined, isServed: boolean): void {
  if (names !== undefined && !isServed)
    throw swarmError('INVALID_FIELD', {
      field: '--api-name',
      value: names,
      expected: 'it has no effect without --api',
    });
}

export function formatAddr({ host, port }: HostPort): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}
