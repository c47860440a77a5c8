/** The secrets of a service: those that its tasks get, and those with the certificates of its routes. */
import type { Route, SecretReference, ServiceSpec } from '../../proto/types.js';

export type SecretName = Pick<SecretReference, 'secret_id' | 'secret_name'>;

/** A task has only the template. */
export type SecretUser = Pick<ServiceSpec, 'task_template'> & Partial<Pick<ServiceSpec, 'routes'>>;

export const hasOwnCertificate = ({ tls }: Route): boolean => tls === 'secret';

/** Returns the very objects of the specification. */
export const secretsOf = ({ task_template: { container_spec }, routes = [] }: SecretUser): readonly SecretName[] =>
  routes.length === 0 ? container_spec.secrets : [...container_spec.secrets, ...routes.filter(hasOwnCertificate)];

/** Returns the specification with other names or ids for its secrets. */
export function mapSecrets(spec: ServiceSpec, change: (secret: SecretName) => Partial<SecretName>): ServiceSpec {
  const { container_spec: container } = spec.task_template;
  const container_spec = { ...container, secrets: container.secrets.map((ref) => ({ ...ref, ...change(ref) })) };
  const routes = spec.routes.map((route) => (hasOwnCertificate(route) ? { ...route, ...change(route) } : route));
  return { ...spec, routes, task_template: { ...spec.task_template, container_spec } };
}
