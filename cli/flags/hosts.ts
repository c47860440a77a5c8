import { isIP } from 'node:net';
import { swarmError } from '../../lib/errors.js';
import { parseHostEntry } from '../../model/service/host-entry.js';

const GATEWAY = 'host-gateway'; // the engine replaces this with a host address

/**
 * Converts Docker's "host:ip" into a line of hosts(5): "ip host". Also takes "host=ip", and an IPv6 address in
 * brackets.
 */
export function parseHost(flag: string, text: string): string {
  const { host, ip } = splitHost(text);
  if (host === '' || /[\s:]/.test(host) || (ip !== GATEWAY && isIP(ip) === 0)) {
    throw swarmError('INVALID_FIELD', { field: flag, value: text, expected: 'host:ip, such as db:10.0.0.7' });
  }
  return `${ip} ${host}`;
}

/**
 * Removes "host:ip" or "host" from lines of hosts(5), which may have aliases. Drops lines without a remaining name.
 * `missed` lists the removals that matched nothing.
 */
export function removeHosts(
  lines: readonly string[],
  removals: readonly string[],
): { lines: string[]; missed: string[] } {
  const matched = new Set<string>();
  const shouldRemove = (name: string, ip: string): boolean => {
    const matching = removals.filter((removal) => {
      const { host, ip: requiredIp } = splitHost(removal);
      return host === name && (requiredIp === '' || requiredIp === ip);
    });
    for (const removal of matching) matched.add(removal);
    return matching.length > 0;
  };
  const remaining = lines.flatMap((line) => {
    const { ip, names } = parseHostEntry(line);
    const kept = names.filter((name) => !shouldRemove(name, ip));
    return kept.length > 0 ? [`${ip} ${kept.join(' ')}`] : [];
  });
  return { lines: remaining, missed: removals.filter((removal) => !matched.has(removal)) };
}

function splitHost(text: string): { host: string; ip: string } {
  const [, host = '', ip = ''] = /^([^=:]*)[=:]?(.*)$/s.exec(text) ?? [];
  return { host, ip: ip.replace(/^\[(.*)\]$/, '$1') };
}
