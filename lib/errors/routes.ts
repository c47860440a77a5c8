import { defineError } from './row.js';

/**
 * Errors about HTTP routes. Like an Ingress rule, a route sends the requests for a host name and a path to a service,
 * through the reverse proxy on each node.
 */
export const routeErrors = {
  INVALID_ROUTE: defineError('invalid route "{route}": {why}', 'INVALID_ARGUMENT'),
  ROUTE_IN_USE: defineError(
    'the route {route} belongs to service {name}. Remove it there first, or choose another path',
    'INVALID_ARGUMENT',
  ),
  ROUTE_RESERVED: defineError(
    'the route {route} is reserved for the removed stack {stack}, which a rollback can bring back for {time}. {remedy}',
    'PERMISSION_DENIED',
  ),
  ROUTE_PORT_IN_USE: defineError(
    'routes need the ports 80 and 443 of the nodes, but service {name} publishes {port}. Remove that port or service first, or in the same deploy',
    'INVALID_ARGUMENT',
  ),
  PORT_USED_BY_ROUTES: defineError(
    'port {port} cannot be published, since the proxies need it for routes, such as {route} of service {name}. Give this service a route too, or publish another port',
    'INVALID_ARGUMENT',
  ),
  HOST_NOT_ROUTED: defineError('no route has the host {host}', 'NOT_FOUND'),
  NO_INTERNAL_ROOT: defineError(
    'the swarm has no root CA for sites yet. It creates one for the first route with a private name or tls=internal',
    'FAILED_PRECONDITION',
  ),
  ROUTES_SWAPPED: defineError(
    'services {names} exchange routes, which one deploy cannot do: move the routes in one direction first',
    'INVALID_ARGUMENT',
  ),
};
