import type { Node, Service } from '../../proto/types.js';
import { suitsPlatforms } from '../image/platform.js';
import { matches, parseConstraint, type Constraint } from './constraint.js';

const parsed = new WeakMap<Service, Constraint[]>();

/** Whether the node meets the service's constraints and has one of its image's platforms. */
export function fitsPlacement(node: Node, service: Service): boolean {
  const { placement } = service.spec.task_template;
  if (!placement) return true;
  const constraints = parsed.get(service) ?? placement.constraints.map(parseConstraint);
  parsed.set(service, constraints);
  return matches(constraints, node) && suitsPlatforms(placement.platforms, node);
}
