import { ROUTE_LABEL } from '../../model/labels.js';
import { allRoutes } from '../../model/route/service-routes.js';
import { routeOf } from '../../model/route/syntax.js';
import type { Route } from '../../proto/types.js';
import type { Project } from '../project.js';
import type { ServiceConfig } from '../schema/service.js';
import { objectName } from './objects.js';

/**
 * Returns a service's HTTP routes, from `x-route` and from the route label, as the managers will store them. `x-route`
 * refers to a secret by its key in the stack file. The label uses the secret's name in the cluster, since Docker's
 * clients pass labels on unchanged. Throws INVALID_ROUTE if the label is invalid.
 */
export function convertRoutes({ deploy = {}, ports = [] }: ServiceConfig, project: Project, stack: string): Route[] {
  const nameOf = (key: string): string => objectName(project.secrets[key], key, stack);
  const own = (deploy['x-route'] ?? []).map((written) => {
    const { certificate, users } = written;
    return routeOf({
      ...written,
      ...(certificate && { certificate: nameOf(certificate) }),
      ...(users && { users: nameOf(users) }),
    });
  });
  const targets = ports.flatMap(({ protocol = 'tcp', target = 0 }) => (protocol === 'tcp' ? [target] : []));
  return allRoutes(own, deploy.labels?.[ROUTE_LABEL], targets);
}
