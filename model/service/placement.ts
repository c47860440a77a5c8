import { shellQuote } from '../../lib/shell-quote.js';
import type { Node, Service } from '../../proto/types.js';
import { supportsAnyPlatform } from '../image/platform.js';
import { matchesConstraints, parseConstraint, type PlacementConstraint } from './constraint.js';

const constraintCache = new WeakMap<Service, PlacementConstraint[]>();

/** Whether the node meets the service's constraints and has one of its image's platforms. */
export function fitsPlacement(node: Node, service: Service): boolean {
  const { placement } = service.spec.task_template;
  if (!placement) return true;
  const constraints = constraintCache.get(service) ?? placement.constraints.map(parseConstraint);
  constraintCache.set(service, constraints);
  return matchesConstraints(constraints, node) && supportsAnyPlatform(placement.platforms, node);
}

export const formatUnpinCommand = (service: string, constraints: readonly string[]): string =>
  `swarm service update --detach ${constraints.map((each) => `--constraint-rm ${shellQuote(each)} `).join('')}${service}`;
