/**
 * Role checks for Docker API requests: applies model/access/table.ts to users ("holders" of a grant) whose role is
 * below `admin`.
 */
import type { Target } from '../engine/http/target.js';
import { swarmError, type SwarmError } from '../lib/errors.js';
import { checkRole, limitedHolder } from '../model/access/roles.js';
import { DOCKER_REQUESTS, type DockerRequest } from '../model/access/table.js';
import type { Call } from '../model/cluster-api.js';
import type { Holder } from '../proto/rpc/caller.js';
import { showsEnvironment } from './ps-args.js';

const PARTS: Readonly<Record<string, string>> = { image: '.+', port: String.raw`\d+` };

const ROWS = (Object.keys(DOCKER_REQUESTS) as DockerRequest[]).map((row) => ({
  row,
  pattern: new RegExp(`^${row.replace(/\{(\w+)\}/g, (_, part: string) => PARTS[part] ?? '[^/]+')}$`),
}));

/** Returns the request's key in the table of roles, if the holder's role allows the request. Throws ACCESS_REFUSED. */
export function checkedRow(holder: Holder, method: string, { path, query }: Target): DockerRequest {
  const asked = `${method} ${path}`;
  const row = ROWS.find(({ pattern }) => pattern.test(asked))?.row;
  if (row === undefined || showsEnvironment(query)) throw onlyForAdmin(holder, asked);
  checkRole(holder, DOCKER_REQUESTS[row], asked);
  return row;
}

/** Guards the part of a route that reaches the engine. Throws ACCESS_REFUSED. */
export function checkAdmin({ caller }: Call, what: string): void {
  const holder = limitedHolder(caller);
  if (holder) throw onlyForAdmin(holder, what);
}

export const onlyForAdmin = ({ name, role }: Holder, what: string): SwarmError =>
  swarmError('ACCESS_REFUSED', { what: what.slice(0, 200), needed: 'admin', name, role });
