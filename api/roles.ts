/**
 * Role checks for Docker API requests of users whose role is below `admin` (the roles are `view`, `deploy` and
 * `admin`). `DOCKER_REQUEST_ROLES` maps request patterns, such as `GET /containers/{task}/stats`, to the role that they
 * need. All other requests need `admin`.
 */
import type { RequestTarget } from '../engine/http/target.js';
import { swarmError, type SwarmError } from '../lib/errors.js';
import { checkRole, findRestrictedHolder } from '../model/access/roles.js';
import { DOCKER_REQUEST_ROLES, type DockerRequest } from '../model/access/table.js';
import type { ClusterCall } from '../model/cluster-api.js';
import type { GrantHolder } from '../proto/rpc/caller.js';
import { canShowEnvironment } from './ps-args.js';

/** What the placeholders of a request pattern match. All other placeholders match one path segment. */
const PARAMETER_PATTERNS: Readonly<Record<string, string>> = { image: '.+', port: String.raw`\d+` };

const REQUEST_PATTERNS = (Object.keys(DOCKER_REQUEST_ROLES) as DockerRequest[]).map((requestKey) => ({
  row: requestKey,
  pattern: new RegExp(
    `^${requestKey.replace(/\{(\w+)\}/g, (_, parameter: string) => PARAMETER_PATTERNS[parameter] ?? '[^/]+')}$`,
  ),
}));

/**
 * Returns the request's key in the table of roles, if the user's role allows the request. A `GrantHolder` is an
 * authenticated user, with a name and a role. A request whose `ps_args` could show the environment variables of
 * processes always needs `admin`. Throws ACCESS_REFUSED.
 */
export function authorizeEndpoint(user: GrantHolder, method: string, { path, query }: RequestTarget): DockerRequest {
  const requestLine = `${method} ${path}`;
  const requestKey = REQUEST_PATTERNS.find(({ pattern }) => pattern.test(requestLine))?.row;
  if (requestKey === undefined || canShowEnvironment(query)) throw adminOnlyError(user, requestLine);
  checkRole(user, DOCKER_REQUEST_ROLES[requestKey], requestLine);
  return requestKey;
}

/**
 * Throws ACCESS_REFUSED if the caller is a user whose role is below `admin` (a "restricted holder"). Route handlers
 * call this before they pass a request on to the engine.
 */
export function requireAdmin({ caller }: ClusterCall, action: string): void {
  const user = findRestrictedHolder(caller);
  if (user) throw adminOnlyError(user, action);
}

export const adminOnlyError = ({ name, role }: GrantHolder, action: string): SwarmError =>
  swarmError('ACCESS_REFUSED', { what: action.slice(0, 200), needed: 'admin', name, role });
