/** Completes the services of a stack by the swarm's defaults, so that plans, histories and Docker's clients show them. */
import { hasDefault } from '../../model/defaults.js';
import { startingFirst } from '../../model/service/update-order.js';
import { makeServiceSpec } from '../../proto/objects.js';
import type { StackSpecs } from '../stack-specs.js';
import type { Context } from './context.js';

export async function withSwarmDefaults(
  { cluster, call }: Context<'getCluster'>,
  wanted: StackSpecs,
): Promise<StackSpecs> {
  const owners = new Set(wanted.services.map(({ task_template }) => task_template?.network_owner));
  const services = wanted.services.map((spec) => {
    const { name = '' } = spec;
    const rollouts = owners.has(name) ? [] : startingFirst(makeServiceSpec(spec), wanted.chosenOrders?.[name] ?? []);
    return rollouts.reduce(
      (next, which) => ({ ...next, [which]: { parallelism: 1, ...spec[which], order: 'start_first' } }),
      spec,
    );
  });
  const differs = services.some((spec, at) => spec !== wanted.services[at]);
  return differs && hasDefault(await cluster.getCluster({}, call), 'routed_start_first')
    ? { ...wanted, services }
    : wanted;
}
