import { isIP } from 'node:net';

/**
 * Parses an entry of a service's `hosts`: a line of hosts(5), "IP name alias…". Also accepts "name:IP", which
 * Terraform's docker provider wrote before version 2.12.1. Docker accepts that form, but ignores it.
 */
export function parseHostEntry(entry: string): { ip: string; names: string[] } {
  const [first = '', ...names] = entry.trim().split(/\s+/);
  const [, name, ip] = /^([^:]+):(.+)$/.exec(first) ?? [];
  const isReversed = names.length === 0 && name !== undefined && ip !== undefined && isIP(first) === 0;
  return isReversed ? { ip, names: [name] } : { ip: first, names };
}
