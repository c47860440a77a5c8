/**
 * A running HAProxy worker can get new servers and routes, but new backends need a reload. This file computes how much
 * of a desired setup (backends, servers and routes) the worker can serve until then. Pure.
 */
import type { Millis } from '../../lib/clock.js';
import {
  answer,
  backendIn,
  backendOf,
  isAnswer,
  isPrivateBackend,
  type Scheme,
  type Servers,
  type Setup,
} from './setup.js';

export const needsBackends = (present: Setup, wanted: Setup): boolean =>
  [...wanted.backends.keys()].some((name) => !present.backends.has(name));

/**
 * A route that needs a new backend keeps its current backend. If the current backend is no longer desired, it gets the
 * servers of the new backend. So a route that has moved to another port or service is served until the reload. Routes
 * that shared a backend and move to different backends have no servers until then, and a route that becomes private is
 * closed.
 */
export function fit(wanted: Setup, present: Setup): Setup {
  const successors = new Map<string, string>();
  const fitRoutes = (scheme: Scheme): Map<string, string> => {
    const routes = new Map<string, string>();
    for (const [key, destination] of wanted.routes[scheme]) {
      const isPossible = present.backends.has(backendIn(destination)) || isAnswer(destination);
      const chosen = isPossible ? destination : meanwhile(present.routes[scheme].get(key), destination);
      if (chosen === undefined) continue;
      routes.set(key, chosen);
      if (isPossible) continue;
      const [former, next] = [backendIn(chosen), backendIn(destination)];
      successors.set(former, (successors.get(former) ?? next) === next ? next : '');
    }
    return routes;
  };
  const routes = { http: fitRoutes('http'), https: fitRoutes('https') };
  const backends = new Map<string, Servers>();
  const holds = new Map<string, Millis>();
  for (const name of present.backends.keys()) {
    const model = wanted.backends.has(name) ? name : (successors.get(name) ?? '');
    backends.set(name, wanted.backends.get(model) ?? new Map<string, number>());
    const deadline = wanted.holds?.get(model);
    if (deadline !== undefined) holds.set(name, deadline);
  }
  return { backends, routes, holds: present.holds && holds };
}

/**
 * The reload may fail. A private service (restricted by address or password) may keep its former access rules
 * meanwhile, but must never be served without any.
 */
function meanwhile(present: string | undefined, wanted: string): string | undefined {
  const [had, next] = [backendIn(present ?? ''), backendIn(wanted)];
  const staysPrivate = isPrivateBackend(had) && backendOf(had).serviceId === backendOf(next).serviceId;
  return isPrivateBackend(next) && !staysPrivate ? answer('closed') : present;
}

/** Returns `current` without the servers that are no longer desired. */
export function withServersOf(present: Setup, wanted: Setup): Setup {
  const kept = (name: string, servers: Servers): Servers =>
    new Map([...servers].filter(([server]) => wanted.backends.get(name)?.has(server)));
  return { ...present, backends: new Map([...present.backends].map(([name, servers]) => [name, kept(name, servers)])) };
}
