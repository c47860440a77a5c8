/** The networks that a service's specification refers to, by id or by name. */
import type { Network, ServiceSpec } from '../../proto/types.js';
import { isEngineNetwork } from './needs.js';

/** Replaces ids of networks by names, for output. A network that is gone keeps its id. */
export const withNetworkNames = (spec: ServiceSpec, networks: readonly Network[]): ServiceSpec =>
  mapNetworkTargets(spec, (target) => networks.find(({ id }) => id === target)?.spec.name ?? target);

/**
 * Applies `change` to each network that the specification refers to, except the engine's own networks (host, bridge,
 * none).
 */
export function mapNetworkTargets(spec: ServiceSpec, change: (target: string) => string): ServiceSpec {
  const networks = spec.task_template.networks.map((network) => ({
    ...network,
    target: isEngineNetwork(network.target) ? network.target : change(network.target),
  }));
  return { ...spec, task_template: { ...spec.task_template, networks } };
}
