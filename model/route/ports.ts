/** The ports at which proxies reach a service's tasks. */
import type { Route, ServiceSpec, Task } from '../../proto/types.js';

type Routed = Pick<ServiceSpec, 'routes'>;

export const leadsToTasks = (route: Route): boolean => route.redirect === '';

export const routePortsOf = ({ routes }: Routed): number[] =>
  [...new Set(routes.filter(leadsToTasks).map(({ port }) => port))].sort((a, b) => a - b);

/**
 * Returns the task's port if its service has moved its only routed port since. The task is then replaced, and gets its
 * requests at the old port until then. With several ports, nothing tells which one has become which.
 */
export function formerPort({ route_ports: had }: Pick<Task, 'route_ports'>, spec: Routed): number | undefined {
  const has = had.length === 1 ? routePortsOf(spec) : [];
  return has.length === 1 && has[0] !== had[0] ? had[0] : undefined;
}
