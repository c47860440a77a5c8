import type { Mount, ServiceSpec } from '../../proto/types.js';
import { deriveServiceName } from '../image/reference.js';
import { normalizeMountTarget } from './anonymous.js';

/**
 * Returns a key for the kind of data in a mount, such as "postgres:/var/lib/postgresql/data": the image's name without
 * registry and tag, and the path. It helps to recognize the same data under another volume name. An image that was
 * built for a stack (`never_pull`) is named after the stack, so only the path counts for it.
 */
export function computeMountPurpose({ task_template }: ServiceSpec, { target }: Mount): string {
  const { image, never_pull } = task_template.container_spec;
  return `${never_pull ? '' : deriveServiceName(image)}:${normalizeMountTarget(target)}`;
}
