/**
 * Parses which container a Docker API request targets and what it does there, and whether that is allowed for a service
 * with `exec=off` (which forbids running commands in its containers and accessing their files).
 */
import { showsEnvironment } from './ps-args.js';
import type { Target } from '../engine/http/target.js';
import { AUDITED_CALLS } from '../engine/audited-calls.js';

/** The verb for DELETE requests, whose paths contain no verb. */
export const REMOVE = 'remove';
/** The only call that names its container in the query. */
const COMMIT = 'commit';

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
  `DELETE ${REMOVE}`,
]);

/** Engines allow a slash in the name: "web/db" is the container that web's link db leads to. */
const OF_CONTAINER = /^\/containers\/(?<ref>.+?)\/(?:(?<short>port|checkpoints)\/[^/]+|(?<verb>attach\/ws|[^/]+))$/s;
const CONTAINER = /^\/containers\/(?<ref>[^/]+)$/;

/** Returns undefined if the request is not about one container. */
export function containerCallOf(method: string, { path, query }: Target): ContainerCall | undefined {
  const call = (ref: string | null | undefined, verb: string): ContainerCall | undefined => {
    if (!ref) return undefined;
    const isAlwaysAllowed = ALWAYS_ALLOWED.has(`${method} ${verb}`) && !showsEnvironment(query);
    return { ref, verb, action: AUDITED_CALLS[`${method} ${verb}`], isAlwaysAllowed };
  };
  if (path === `/${COMMIT}`) return call(query.get('container'), COMMIT);
  const { ref, short, verb = short } = OF_CONTAINER.exec(path)?.groups ?? {};
  if (verb !== undefined) return call(ref, verb);
  return method === 'DELETE' ? call(CONTAINER.exec(path)?.groups?.ref, REMOVE) : undefined;
}

/**
 * Replaces the client's name for the container with the full id, so that the engine acts on the container that was
 * authorized.
 */
export function withId(target: Target, { ref, verb }: ContainerCall, id: string): Target {
  if (verb === COMMIT) {
    const query = new URLSearchParams(target.query);
    query.set('container', id);
    return { ...target, query, url: `${target.path}?${query.toString()}` };
  }
  const name = new RegExp(`^/containers(/[^/?]+){${ref.split('/').length}}`);
  const rest = target.path.slice(`/containers/${ref}`.length);
  return { ...target, path: `/containers/${id}${rest}`, url: target.url.replace(name, `/containers/${id}`) };
}
