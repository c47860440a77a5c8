/** Completes the services of a stack by the swarm's defaults, so that plans, histories and Docker's clients show them. */
import { hasDefault } from '../../model/defaults.js';
import { startingFirst } from '../../model/service/update-order.js';
import type { ServiceSpecInput } from '../../proto/gen/swarm/v1/ServiceSpec.js';
import { makeServiceSpec } from '../../proto/objects.js';
import type { StackSpecs } from '../stack-specs.js';
import type { Context } from './context.js';

export async function withSwarmDefaults(
  { cluster, call }: Context<'getCluster'>,
  wanted: StackSpecs,
): Promise<StackSpecs> {
  const defaults = [
    ['routed_start_first', withStartFirst],
    ['migration_tries_once', withOneTry],
  ] as const;
  const relevant = defaults.filter(([, apply]) => apply(wanted).some((spec, at) => spec !== wanted.services[at]));
  if (relevant.length === 0) return wanted;
  const swarm = await cluster.getCluster({}, call);
  return relevant.reduce(
    (next, [name, apply]) => (hasDefault(swarm, name) ? { ...next, services: apply(next) } : next),
    wanted,
  );
}

/** As in Compose. A second try may meet a schema that the first has half changed. */
const withOneTry = ({ services, retriedMigrations = [] }: StackSpecs): ServiceSpecInput[] =>
  services.map((spec) =>
    retriedMigrations.includes(spec.name ?? '')
      ? { ...spec, task_template: { ...spec.task_template, restart_policy: { condition: 'none' } } }
      : spec,
  );

function withStartFirst(wanted: StackSpecs): ServiceSpecInput[] {
  const owners = new Set(wanted.services.map(({ task_template }) => task_template?.network_owner));
  return wanted.services.map((spec) => {
    const { name = '' } = spec;
    const rollouts = owners.has(name) ? [] : startingFirst(makeServiceSpec(spec), wanted.chosenOrders?.[name] ?? []);
    return rollouts.reduce(
      (next, which) => ({ ...next, [which]: { parallelism: 1, ...spec[which], order: 'start_first' } }),
      spec,
    );
  });
}
