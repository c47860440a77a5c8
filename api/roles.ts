/**
 * Role checks for Docker API requests: applies model/access/table.ts to users ("holders" of a grant) whose role is
 * below `admin`.
 */
import type { RequestTarget } from '../engine/http/target.js';
import { swarmError, type SwarmError } from '../lib/errors.js';
import { checkRole, findRestrictedHolder } from '../model/access/roles.js';
import { DOCKER_REQUEST_ROLES, type DockerRequest } from '../model/access/table.js';
import type { ClusterCall } from '../model/cluster-api.js';
import type { GrantHolder } from '../proto/rpc/caller.js';
import { canShowEnvironment } from './ps-args.js';

const PARAMETER_PATTERNS: Readonly<Record<string, string>> = { image: '.+', port: String.raw`\d+` };

const REQUEST_PATTERNS = (Object.keys(DOCKER_REQUEST_ROLES) as DockerRequest[]).map((row) => ({
  row,
  pattern: new RegExp(
    `^${row.replace(/\{(\w+)\}/g, (_, parameter: string) => PARAMETER_PATTERNS[parameter] ?? '[^/]+')}$`,
  ),
}));

/** Returns the request's key in the table of roles, if the holder's role allows the request. Throws ACCESS_REFUSED. */
export function authorizeEndpoint(holder: GrantHolder, method: string, { path, query }: RequestTarget): DockerRequest {
  const requestLine = `${method} ${path}`;
  const row = REQUEST_PATTERNS.find(({ pattern }) => pattern.test(requestLine))?.row;
  if (row === undefined || canShowEnvironment(query)) throw adminOnlyError(holder, requestLine);
  checkRole(holder, DOCKER_REQUEST_ROLES[row], requestLine);
  return row;
}

/** Guards the part of a route that reaches the engine. Throws ACCESS_REFUSED. */
export function requireAdmin({ caller }: ClusterCall, action: string): void {
  const holder = findRestrictedHolder(caller);
  if (holder) throw adminOnlyError(holder, action);
}

export const adminOnlyError = ({ name, role }: GrantHolder, action: string): SwarmError =>
  swarmError('ACCESS_REFUSED', { what: action.slice(0, 200), needed: 'admin', name, role });
