import type { Mount, ServiceSpec } from '../../proto/types.js';
import { nameFromImage } from '../image/reference.js';
import { plainTarget } from './anonymous.js';

/**
 * Returns a key for the kind of data in a mount, such as "postgres:/var/lib/postgresql/data": the image's name without
 * registry and tag, and the path. An image that was built for a stack is named after the stack, so only the path counts
 * for it.
 */
export function purposeOf({ task_template }: ServiceSpec, { target }: Mount): string {
  const { image, never_pull } = task_template.container_spec;
  return `${never_pull ? '' : nameFromImage(image)}:${plainTarget(target)}`;
}
