/** `--route` of `service create`, and `--route-add` and `--route-rm` of `service update`. */
import { swarmError } from '../../lib/errors.js';
import { ROUTE_LABEL } from '../../model/labels.js';
import { routeKey } from '../../model/route/hosts.js';
import { routePortsOf } from '../../model/route/ports.js';
import { withOnlyPort } from '../../model/route/service-routes.js';
import { parseRoute, routeOf, splitRoute } from '../../model/route/syntax.js';
import type { Route } from '../../proto/types.js';
import { replaceBy, without, type Edit, type Missed } from './edit.js';

export const routeEdit: Edit = {
  name: 'route',
  takes: 'host[:port][/path]',
  says: 'Serve the tasks over HTTPS through the reverse proxy. Options follow after commas: tls=, certificate=, protocol=, redirect=, timeout=, log=, allow=, users=, rate=, strip=, retry=, hold=',
  addSays:
    'Add or change a route. Options follow after commas: tls=, certificate=, protocol=, redirect=, timeout=, log=, allow=, users=, rate=, strip=, retry=, hold=',
  rmTakes: 'host[/path]',
  rmSays: 'Remove a route',
  add: ({ spec }, values) => {
    const added = withOnlyPort(values.map(parseRoute), routePortsOf(spec));
    spec.routes = replaceBy(spec.routes, added, routeKey);
  },
  remove: ({ spec, formerRoutes = [] }, values) =>
    values.flatMap((value): Missed[] => {
      const key = keyOf(value);
      const found = spec.routes.find((route) => routeKey(route) === key);
      if (!found && formerRoutes.some((route) => routeKey(route) === key)) {
        const why = `route ${key} stays until the last release of its stack runs. Deploy a version that works, or use "swarm stack rollback" and then remove the route`;
        throw swarmError('USAGE', { why });
      }
      if (!found || found.from_label) return [{ value, hint: hintFor(found, spec.routes) }];
      spec.routes = without(spec.routes, (route) => route === found);
      return [];
    }),
};

/**
 * Returns the host and path that identify a route. Accepts a route with options too, and ignores them. `tls` is set so
 * that a wildcard host is valid without options.
 */
function keyOf(value: string): string {
  const { host, path } = splitRoute(value);
  const address = host.replace(/^https?:\/\//i, '');
  return routeKey(routeOf({ host: address, ...(path !== undefined && { path }), tls: 'none' }, value));
}

function hintFor(found: Route | undefined, routes: readonly Route[]): string {
  if (found) return `it comes from the label ${ROUTE_LABEL}, so change or remove that`;
  return routes.length === 0 ? '' : `the service has ${routes.map(routeKey).join(', ')}`;
}
