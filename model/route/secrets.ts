/** The secrets of a service: those that its tasks get as files or variables, and those with the certificates and users of its routes. */
import type { Route, SecretReference, ServiceSpec } from '../../proto/types.js';

export type SecretName = Pick<SecretReference, 'secret_id' | 'secret_name'>;
type Change = (secret: SecretName) => Partial<SecretName>;

/** A service's spec, or just the template of a task, which has no routes. */
export type SecretUser = Pick<ServiceSpec, 'task_template'> & Partial<Pick<ServiceSpec, 'routes'>>;

export const hasOwnCertificate = ({ tls }: Route): boolean => tls === 'secret';

export const secretsOfRoute = (route: Route): SecretName[] => [
  ...(hasOwnCertificate(route) ? [route] : []),
  ...(route.users ? [route.users] : []),
];

/** Returns the specification's own reference objects, not copies. */
export const secretsOf = ({ task_template: { container_spec }, routes = [] }: SecretUser): readonly SecretName[] =>
  routes.length + container_spec.variables.length === 0
    ? container_spec.secrets
    : [...container_spec.secrets, ...container_spec.variables, ...routes.flatMap(secretsOfRoute)];

/** Returns the route with other names or ids for its secrets. */
export const mapRouteSecrets = (route: Route, change: Change): Route => ({
  ...route,
  ...(hasOwnCertificate(route) && change(route)),
  users: route.users && { ...route.users, ...change(route.users) },
});

/** Returns the specification with other names or ids for all its secrets. */
export function mapSecrets(spec: ServiceSpec, change: Change): ServiceSpec {
  const { container_spec: container } = spec.task_template;
  const changed = <Reference extends SecretName>(ref: Reference): Reference => ({ ...ref, ...change(ref) });
  const container_spec = {
    ...container,
    secrets: container.secrets.map(changed),
    variables: container.variables.map(changed),
  };
  const routes = spec.routes.map((route) => mapRouteSecrets(route, change));
  return { ...spec, routes, task_template: { ...spec.task_template, container_spec } };
}
