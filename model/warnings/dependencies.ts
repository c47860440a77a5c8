import { collectItems } from '../../lib/listing.js';
import type { ServiceSpec } from '../../proto/types.js';
import type { ClusterAccess } from '../cluster-access.js';
import type { ProposedChanges } from './proposal.js';
import { createWarning, type Warning } from './warning.js';

/**
 * Warns about required dependencies that will not exist after the change. `services` are the services that the change
 * creates or updates, and `removed` the names of those that it removes.
 */
export async function listDependencyWarnings(
  { name, depends_on }: ServiceSpec,
  { services, removed = [] }: ProposedChanges,
  { cluster, call }: ClusterAccess<'listServices'>,
): Promise<Warning[]> {
  const dependenciesOutsideChange = depends_on
    .filter(({ service, required }) => required && !services.some(({ spec }) => spec.name === service))
    .map(({ service }) => service);
  if (dependenciesOutsideChange.length === 0) return [];
  const listed = await cluster.listServices({ filters: { name: { values: dependenciesOutsideChange } } }, call);
  const existingNames = new Set((await collectItems(listed.services)).map(({ service }) => service.spec.name));
  return dependenciesOutsideChange
    .filter((service) => !existingNames.has(service) || removed.includes(service))
    .map((service) =>
      createWarning('missing_dependency', `${name}: it will wait for service ${service}, which does not exist`),
    );
}
