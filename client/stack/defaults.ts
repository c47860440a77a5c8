/**
 * Applies the cluster's defaults to the services of a stack (`wanted`) before they are deployed. The defaults are
 * written into the specifications, so that `stack plan`, the revision history and Docker's clients show them. They are
 * the dependencies that `links` implies, the order of updates, and the restart policy of migrations. `filesets` are the
 * local files and folders that the services mount.
 */
import { hasDefault } from '../../model/defaults.js';
import type { ServiceSpecInput } from '../../proto/gen/swarm/v1/ServiceSpec.js';
import type { LocalFileset } from '../../stackfiles/project-files/reader.js';
import type { StackSpecs } from '../../stackfiles/stack-specs.js';
import { withDefaultUpdateOrders } from '../../stackfiles/convert/default-orders.js';
import { withLinkedDependencies } from '../../stackfiles/convert/links.js';
import type { DeployContext } from '../context.js';

export async function withSwarmDefaults(
  { cluster: api, call }: DeployContext<'getCluster'>,
  wanted: StackSpecs,
  filesets: readonly LocalFileset[] = [],
): Promise<StackSpecs> {
  const cluster = await api.getCluster({}, call);
  const links = hasDefault(cluster, 'links_are_dependencies') ? wanted.linkedDependencies : undefined;
  const services = wanted.services.map((spec) => withLinkedDependencies(spec, links?.[spec.name ?? '']));
  const withLinks = { ...wanted, services };
  const withUpdateOrders = { ...wanted, services: await withDefaultUpdateOrders(withLinks, cluster, filesets) };
  return hasDefault(cluster, 'migration_tries_once')
    ? { ...withUpdateOrders, services: withoutMigrationRetries(withUpdateOrders) }
    : withUpdateOrders;
}

/**
 * Turns off the restarts of failed migrations, as in Compose. `retriedMigrations` names the migration jobs that would
 * otherwise be restarted. A second attempt could find a schema that the first has half changed.
 */
const withoutMigrationRetries = ({ services, retriedMigrations = [] }: StackSpecs): ServiceSpecInput[] =>
  services.map((spec) =>
    retriedMigrations.includes(spec.name ?? '')
      ? { ...spec, task_template: { ...spec.task_template, restart_policy: { condition: 'none' } } }
      : spec,
  );
