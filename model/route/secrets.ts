/**
 * The secrets of a service: those that its tasks get as files or as the values of the stack's stored variables
 * (`${NAME}` in a stack file), and those with the TLS certificates and the basic authentication users of its HTTP
 * routes.
 */
import type { Route, SecretReference, ServiceSpec } from '../../proto/types.js';

export type SecretIdentity = Pick<SecretReference, 'secret_id' | 'secret_name'>;
type SecretMapper = (secret: SecretIdentity) => Partial<SecretIdentity>;

/** A service's spec, or just the template of a task, which has no routes. */
export type SecretUser = Pick<ServiceSpec, 'task_template'> & Partial<Pick<ServiceSpec, 'routes'>>;

export const hasOwnCertificate = ({ tls }: Route): boolean => tls === 'secret';

/**
 * Returns the secrets of a route's certificate and of its basic authentication `users`. The certificate's `secret_id`
 * and `secret_name` are fields of the route itself.
 */
export const listRouteSecrets = (route: Route): SecretIdentity[] => [
  ...(hasOwnCertificate(route) ? [route] : []),
  ...(route.users ? [route.users] : []),
];

/** Returns the specification's own reference objects, not copies. */
export const listSecretRefs = ({
  task_template: { container_spec },
  routes = [],
}: SecretUser): readonly SecretIdentity[] =>
  routes.length + container_spec.variables.length === 0
    ? container_spec.secrets
    : [...container_spec.secrets, ...container_spec.variables, ...routes.flatMap(listRouteSecrets)];

/** Returns the route with other names or ids for its secrets. */
export const mapRouteSecrets = (route: Route, mapper: SecretMapper): Route => ({
  ...route,
  ...(hasOwnCertificate(route) && mapper(route)),
  users: route.users && { ...route.users, ...mapper(route.users) },
});

/** Returns the specification with other names or ids for all its secrets. */
export function mapSecrets(spec: ServiceSpec, mapper: SecretMapper): ServiceSpec {
  const { container_spec: container } = spec.task_template;
  const applyMapper = <Reference extends SecretIdentity>(ref: Reference): Reference => ({ ...ref, ...mapper(ref) });
  const container_spec = {
    ...container,
    secrets: container.secrets.map(applyMapper),
    variables: container.variables.map(applyMapper),
  };
  const routes = spec.routes.map((route) => mapRouteSecrets(route, mapper));
  return { ...spec, routes, task_template: { ...spec.task_template, container_spec } };
}
