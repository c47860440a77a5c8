/** Parsers for the values of --dns, --dns-search, --generic-resource and --depends-on. */
import { isIP } from 'node:net';
import { swarmError } from '../../lib/errors.js';
import type { GenericResource, ServiceDependency } from '../../proto/types.js';
import { splitPair } from './pairs.js';
import { parseChoice } from './units.js';

export function parseNameserver(flag: string, text: string): string {
  const ip = text.trim();
  if (isIP(ip) > 0) return ip;
  throw swarmError('INVALID_FIELD', { field: flag, value: text, expected: 'an IP address' });
}

const DOMAIN_LENGTH_MAX = 254; // maximum length of a domain name (RFC 1035, 3.1)

/** Parses a domain name, or "." for no search domains at all. */
export function parseSearchDomain(flag: string, text: string): string {
  const domain = text.trim().replace(/(.)\.$/, '$1');
  const label = '[a-zA-Z0-9](?:[a-zA-Z0-9-]*[a-zA-Z0-9])?';
  const isName = new RegExp(`^${label}(?:\\.${label})*$`).test(domain) && /[a-zA-Z]/.test(domain);
  if (domain === '.' || (isName && domain.length <= DOMAIN_LENGTH_MAX)) return domain;
  throw swarmError('INVALID_FIELD', { field: flag, value: text, expected: 'a valid domain' });
}

/**
 * Parses "kind=2". As in Docker, only a count can be requested: the scheduler picks a task's named resources together
 * with its node.
 */
export function parseGenericResource(flag: string, text: string): GenericResource {
  const [kind, value] = splitPair(text);
  const count = Number(value);
  if (kind.trim() === '' || !/^\s*\d+\s*$/.test(value) || !Number.isSafeInteger(count)) {
    throw swarmError('INVALID_FIELD', { field: flag, value: text, expected: 'kind=count, such as gpu=2' });
  }
  return { discrete_resource_spec: { kind: kind.trim(), value: count } };
}

/** Parses "db" or "db:healthy": a service, and the condition that it must meet before this one starts. */
export function parseDependency(flag: string, text: string): ServiceDependency {
  const [, service = '', condition = 'started'] = /^([^:]*)(?::(.*))?$/s.exec(text) ?? [];
  if (service === '') {
    throw swarmError('INVALID_FIELD', { field: flag, value: text, expected: 'service[:started|healthy|completed]' });
  }
  return { service, condition: parseChoice(flag, condition, ['started', 'healthy', 'completed']), required: true };
}
