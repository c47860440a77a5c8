/**
 * Validates the records that the managers send for the node's reverse proxy, HAProxy. A route in them sends the HTTP
 * requests for a host name and URL path to a service. The records' values end up in the proxy's files and commands, so
 * they must not contain characters that are syntax there. A check returns the violation, or undefined if the value is
 * valid. Pure.
 */
import { limits } from '../../lib/limits.js';
import { findHostProblem, findRouteProblem } from '../../model/route/check.js';
import { findUserProblem } from '../../model/route/users.js';
import {
  anything,
  textUpTo,
  fields,
  id,
  ipv4,
  optional,
  rule,
  formatForDisplay,
  integerBetween,
  type FieldCheck,
} from '../../proto/check.js';
import type { RoutedService } from '../../proto/gen/swarm/v1/RoutedService.js';
import type { RouteTarget } from '../../proto/gen/swarm/v1/RouteTarget.js';
import type { UserList } from '../../proto/gen/swarm/v1/UserList.js';
import type { Route } from '../../proto/types.js';

export const hostCheck = rule('a host name', (host: string) => findHostProblem(host) === undefined);
export const routeCheck: FieldCheck<Route> = (route, field) => {
  const problem = findRouteProblem(route);
  return problem === undefined
    ? undefined
    : { field, value: formatForDisplay(route.host + route.path), expected: `valid: ${problem}` };
};
/** Checks a custom maintenance page. */
export const pageCheck = textUpTo(limits.maintenance_page_bytes_max);
/** Checks the thumbprint of the ACME account, with which the proxy answers HTTP-01 challenges. */
export const thumbprintCheck = rule('a thumbprint in base64url', (text: string) => /^[\w-]{0,128}$/.test(text));

/** Checks the users of a password-protected route. The reported error contains no password hash. */
export const usersCheck: FieldCheck<UserList> = ({ secret_id, users }, field) =>
  users.every((user) => findUserProblem(user) === undefined)
    ? undefined
    : { field, value: formatForDisplay(secret_id), expected: 'a list of names with hashes' };

/** Checks the record of a service that has routes. Its routes and user lists are checked separately, one by one. */
export const serviceCheck = fields<Omit<RoutedService, '_canary_percent'>>({
  key: id,
  name: anything,
  stack: anything,
  routes: anything,
  sticky: anything,
  user_lists: anything,
  expects_task: anything,
  is_upgrading: anything,
  awaited_services: anything,
  drain: anything,
  canary_percent: optional(integerBetween(0, 100)),
});

/** Checks the record of a task that gets requests. */
export const routeTargetCheck = fields<RouteTarget>({
  key: id,
  service_id: id,
  address: ipv4,
  port: integerBetween(0, 65_535),
  canary: anything,
});

const PEM_BLOCK = /-----BEGIN (CERTIFICATE|(?:RSA |EC )?PRIVATE KEY)-----([A-Za-z\d+/=\s]+)-----END \1-----/g;

/**
 * Returns only the certificates and the key, in lines of equal length: an empty line would end the HAProxy command that
 * carries them. Returns undefined if the key or a certificate is missing, or if they are too large for a command.
 */
export function normalizePem(pem: string): string | undefined {
  const blocks = [...pem.matchAll(PEM_BLOCK)].map(([, label = '', body = '']) => {
    const lines = body.replace(/\s/g, '').match(/.{1,64}/g) ?? [];
    return [`-----BEGIN ${label}-----`, ...lines, `-----END ${label}-----\n`].join('\n');
  });
  const keyCount = blocks.filter((block) => block.includes('PRIVATE KEY')).length;
  const text = blocks.join('');
  return keyCount === 1 && blocks.length > 1 && text.length <= limits.proxy_pem_bytes_max ? text : undefined;
}
