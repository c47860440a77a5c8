/**
 * A running HAProxy worker can get new servers and routes, but new backends need a reload. This file computes how much
 * of a desired setup (backends, servers and routes) the worker can serve until that reload. Pure.
 *
 * A route maps a host name and path to a destination: a backend, or a fixed response of the proxy itself (`closed` is a
 * 503). A "private" backend restricts access by address or password.
 */
import type { Millis } from '../../lib/clock.js';
import {
  toFixedResponse,
  parseDestinationBackend,
  parseBackendName,
  isFixedResponse,
  isPrivateBackend,
  type Scheme,
  type ServerWeights,
  type WorkerSetup,
} from './setup.js';

export const needsNewBackends = (current: WorkerSetup, desired: WorkerSetup): boolean =>
  desired.backends.keys().some((name) => !current.backends.has(name));

/**
 * Returns the desired setup, changed to use only the backends that the worker already has.
 *
 * A route that needs a new backend keeps its current backend. If the current backend is no longer desired, it gets the
 * servers of the new backend. So a route that has moved to another port or service is served until the reload. There
 * are two exceptions. If routes that shared a backend move to different backends, they have no servers until the
 * reload. A route that becomes private responds with 503 until the reload.
 */
export function fitToExistingBackends(desired: WorkerSetup, current: WorkerSetup): WorkerSetup {
  /** Maps each current backend to the new backend that its routes move to, or to "" if they move to several. */
  const successors = new Map<string, string>();
  const fitRoutes = (scheme: Scheme): Map<string, string> => {
    const routes = new Map<string, string>();
    for (const [key, destination] of desired.routes[scheme]) {
      const isServable = current.backends.has(parseDestinationBackend(destination)) || isFixedResponse(destination);
      const chosen = isServable ? destination : chooseInterimDestination(current.routes[scheme].get(key), destination);
      if (chosen === undefined) continue;
      routes.set(key, chosen);
      if (isServable) continue;
      const [former, next] = [parseDestinationBackend(chosen), parseDestinationBackend(destination)];
      successors.set(former, (successors.get(former) ?? next) === next ? next : '');
    }
    return routes;
  };
  const routes = { http: fitRoutes('http'), https: fitRoutes('https') };
  const backends = new Map<string, ServerWeights>();
  /**
   * A backend whose service has no task may queue ("hold") requests. This maps its name to the time at which it stops
   * doing so. `current.holds` is undefined if this HAProxy cannot queue requests.
   */
  const holds = new Map<string, Millis>();
  for (const name of current.backends.keys()) {
    const sourceBackend = desired.backends.has(name) ? name : (successors.get(name) ?? '');
    backends.set(name, desired.backends.get(sourceBackend) ?? new Map<string, number>());
    const deadline = desired.holds?.get(sourceBackend);
    if (deadline !== undefined) holds.set(name, deadline);
  }
  return { backends, routes, holds: current.holds && holds };
}

/**
 * Returns the destination that a route has until the reload. The reload may fail, so this destination must be safe: a
 * private service may keep its former access rules, but must never be served without any.
 */
function chooseInterimDestination(current: string | undefined, desired: string): string | undefined {
  const [currentBackend, next] = [parseDestinationBackend(current ?? ''), parseDestinationBackend(desired)];
  const staysPrivate =
    isPrivateBackend(currentBackend) && parseBackendName(currentBackend).serviceId === parseBackendName(next).serviceId;
  return isPrivateBackend(next) && !staysPrivate ? toFixedResponse('closed') : current;
}

/** Returns `current` without the servers that are no longer desired. */
export function withoutObsoleteServers(current: WorkerSetup, desired: WorkerSetup): WorkerSetup {
  const filterServers = (name: string, servers: ServerWeights): ServerWeights =>
    new Map([...servers].filter(([server]) => desired.backends.get(name)?.has(server)));
  return {
    ...current,
    backends: new Map([...current.backends].map(([name, servers]) => [name, filterServers(name, servers)])),
  };
}
