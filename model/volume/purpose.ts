import type { Mount, ServiceSpec } from '../../proto/types.js';
import { nameFromImage } from '../image/reference.js';
import { plainTarget } from './anonymous.js';

/**
 * Returns what kind of data a mount holds: the program, without registry and version, and the path. An image that was
 * built for a stack is named after the stack, so only its path counts.
 */
export function purposeOf({ task_template }: ServiceSpec, { target }: Mount): string {
  const { image, never_pull } = task_template.container_spec;
  return `${never_pull ? '' : nameFromImage(image)}:${plainTarget(target)}`;
}
