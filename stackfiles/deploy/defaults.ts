/**
 * Writes the cluster's defaults into the services of a stack, so that plans, histories and Docker's clients show them.
 */
import { hasDefault } from '../../model/defaults.js';
import { completeOrders, suitsStartFirst } from '../../model/disruption/default-order.js';
import { fillPlaceholders, variablesOfPayload } from '../../model/variables/placeholders.js';
import type { ServiceSpecInput } from '../../proto/gen/swarm/v1/ServiceSpec.js';
import { makeServiceSpec } from '../../proto/objects.js';
import type { Cluster } from '../../proto/types.js';
import { fillServiceTexts } from '../convert/variables.js';
import type { LocalFileset } from '../project-files/reader.js';
import type { StackSpecs } from '../stack-specs.js';
import { isCalledInStack } from './callers.js';
import type { Context } from './context.js';

export async function withSwarmDefaults(
  { cluster: api, call }: Context<'getCluster'>,
  wanted: StackSpecs,
  filesets: readonly LocalFileset[] = [],
): Promise<StackSpecs> {
  const cluster = await api.getCluster({}, call);
  const ordered = { ...wanted, services: await withDefaultOrders(wanted, cluster, filesets) };
  return hasDefault(cluster, 'migration_tries_once') ? { ...ordered, services: withOneTry(ordered) } : ordered;
}

/**
 * Turns off the restarts of failed migrations, as in Compose. A second attempt could find a schema that the first has
 * half changed.
 */
const withOneTry = ({ services, retriedMigrations = [] }: StackSpecs): ServiceSpecInput[] =>
  services.map((spec) =>
    retriedMigrations.includes(spec.name ?? '')
      ? { ...spec, task_template: { ...spec.task_template, restart_policy: { condition: 'none' } } }
      : spec,
  );

/** Chooses between `start-first` and `stop-first` for the services whose files set no update order. */
export async function withDefaultOrders(
  wanted: StackSpecs,
  cluster: Cluster,
  filesets: readonly LocalFileset[],
): Promise<ServiceSpecInput[]> {
  const findValue = (name: string): string | undefined => wanted.plainValues?.get(name);
  const services = wanted.services.map((spec) => fillServiceTexts(makeServiceSpec(spec), findValue));
  const configs = wanted.configs.map((one) =>
    variablesOfPayload(one).length > 0
      ? { ...one, data: Buffer.from(fillPlaceholders(one.data.toString(), findValue)) }
      : one,
  );
  const owners = new Set(services.map(({ task_template }) => task_template.network_owner));
  const stack = { services, configs, filesets };
  const completed: ServiceSpecInput[] = [];
  for (const [at, spec] of services.entries()) {
    // The search for callers reads files, so it only runs if its result matters.
    const dependsOnCallers = suitsStartFirst(spec, { cluster, isCalled: true }) && !suitsStartFirst(spec, { cluster });
    const facts = { cluster, isCalled: dependsOnCallers && (await isCalledInStack(spec, stack)) };
    const orders = owners.has(spec.name) ? {} : completeOrders(spec, wanted.chosenOrders?.[spec.name] ?? [], facts);
    completed.push({ ...wanted.services[at], ...orders });
  }
  return completed;
}
