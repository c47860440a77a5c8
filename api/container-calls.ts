/**
 * Parses which container a Docker API request targets and what it does there, and whether that is allowed for a service
 * with `exec=off` (which forbids running commands in its containers and accessing their files). A call's "verb" is the
 * part of the path after the container, such as `start` in `/containers/web/start`.
 */
import { canShowEnvironment } from './ps-args.js';
import type { RequestTarget } from '../engine/http/target.js';
import { AUDITED_CALLS } from '../engine/audited-calls.js';

/** The verb for DELETE requests, whose paths contain no verb. */
export const REMOVE_VERB = 'remove';
/** The only call that names its container in the query. */
const COMMIT_VERB = 'commit';

export interface ContainerCall {
  /** The container as the client named it: a name, or an id prefix. */
  ref: string;
  verb: string;
  /** The action of the call's audit event. Undefined if the call is not audited. */
  action: string | undefined;
  /** Whether the call is allowed for a container with `exec=off`. */
  isAlwaysAllowed: boolean;
}

/**
 * Calls that neither run anything in a container nor access its files. This is an allowlist, since new engine versions
 * add calls.
 */
const ALWAYS_ALLOWED: ReadonlySet<string> = new Set([
  ...['json', 'top', 'logs', 'stats', 'changes'].flatMap((verb) => [`GET ${verb}`, `HEAD ${verb}`]),
  ...['wait', 'resize', 'start', 'stop', 'restart', 'pause', 'unpause', 'update', 'rename'].map(
    (verb) => `POST ${verb}`,
  ),
  `DELETE ${REMOVE_VERB}`,
]);

/**
 * Matches `/containers/REF/VERB`. The group `short` is a verb that is followed by an argument, as in `port/80`. Engines
 * allow a slash in REF: with Docker's legacy links, "web/db" is the container that the container web links to as db.
 */
const CONTAINER_ACTION_PATH =
  /^\/containers\/(?<ref>.+?)\/(?:(?<short>port|checkpoints)\/[^/]+|(?<verb>attach\/ws|[^/]+))$/s;
const CONTAINER_PATH = /^\/containers\/(?<ref>[^/]+)$/;

/** Returns undefined if the request is not about one container. */
export function parseContainerCall(method: string, { path, query }: RequestTarget): ContainerCall | undefined {
  const buildCall = (ref: string | null | undefined, verb: string): ContainerCall | undefined => {
    if (!ref) return undefined;
    const isAlwaysAllowed = ALWAYS_ALLOWED.has(`${method} ${verb}`) && !canShowEnvironment(query);
    return { ref, verb, action: AUDITED_CALLS[`${method} ${verb}`], isAlwaysAllowed };
  };
  if (path === `/${COMMIT_VERB}`) return buildCall(query.get('container'), COMMIT_VERB);
  const { ref, short, verb = short } = CONTAINER_ACTION_PATH.exec(path)?.groups ?? {};
  if (verb !== undefined) return buildCall(ref, verb);
  return method === 'DELETE' ? buildCall(CONTAINER_PATH.exec(path)?.groups?.ref, REMOVE_VERB) : undefined;
}

/**
 * Replaces the client's name for the container with the full id, so that the engine acts on the container that was
 * authorized.
 */
export function withContainerId(target: RequestTarget, { ref, verb }: ContainerCall, id: string): RequestTarget {
  if (verb === COMMIT_VERB) {
    const query = new URLSearchParams(target.query);
    query.set('container', id);
    return { ...target, query, url: `${target.path}?${query.toString()}` };
  }
  const refPattern = new RegExp(`^/containers(/[^/?]+){${ref.split('/').length}}`);
  const suffix = target.path.slice(`/containers/${ref}`.length);
  return { ...target, path: `/containers/${id}${suffix}`, url: target.url.replace(refPattern, `/containers/${id}`) };
}
