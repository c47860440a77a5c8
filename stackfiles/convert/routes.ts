import { ROUTE_LABEL } from '../../model/labels.js';
import { mergeRoutes } from '../../model/route/service-routes.js';
import { normalizeRoute } from '../../model/route/syntax.js';
import type { Route } from '../../proto/types.js';
import type { Project } from '../project.js';
import type { ServiceConfig } from '../schema/service.js';
import { getClusterObjectName } from './objects.js';

/**
 * Returns a service's HTTP routes (the host names and paths that the reverse proxy sends to it), as the managers will
 * store them. A stack file declares routes under the key `x-route`, or in a label of the service. `project` is the
 * parsed stack file. Throws INVALID_ROUTE if the label is invalid.
 *
 * A route's `certificate` and `users` (for basic authentication) name secrets. `x-route` refers to such a secret by its
 * key in the stack file, which is translated here. The label already uses the secret's name in the cluster, since
 * Docker's clients pass labels on unchanged.
 */
export function convertRoutes({ deploy = {}, ports = [] }: ServiceConfig, project: Project, stack: string): Route[] {
  const getSecretName = (key: string): string => getClusterObjectName(project.secrets[key], key, stack);
  const declared = (deploy['x-route'] ?? []).map((route) => {
    const { certificate, users } = route;
    return normalizeRoute({
      ...route,
      ...(certificate && { certificate: getSecretName(certificate) }),
      ...(users && { users: getSecretName(users) }),
    });
  });
  const tcpPorts = ports.flatMap(({ protocol = 'tcp', target = 0 }) => (protocol === 'tcp' ? [target] : []));
  return mergeRoutes(declared, deploy.labels?.[ROUTE_LABEL], tcpPorts);
}
