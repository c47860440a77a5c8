/** Names for registry images that managers copy to nodes which cannot pull them (manager/services/pulls). */
import { createHash } from 'node:crypto';
import type { PulledImage } from '../../proto/gen/swarm/v1/PulledImage.js';
import type { Service, TaskSpec } from '../../proto/types.js';
import { digestOf, fullName, withoutDigest } from './reference.js';

/** No stack name maps to "pulled.images" (built.ts), so the limited role `deploy` cannot load such an image. */
const COPIES = 'swarm.internal/pulled.images/';

/**
 * Returns "REGISTRY/REPOSITORY@DIGEST". The digest alone is not a safe key, since any registry can claim to have that
 * digest.
 */
export const canonicalName = (image: string): string =>
  `${fullName(withoutDigest(image)).replace(/:[^:]*$/, '')}@${digestOf(image)}`;

/** A loaded image has no repo digest, so a copy needs a tag. Nodes clean up unneeded copies like old builds. */
export const copyName = (image: string): string =>
  `${COPIES}copy:${createHash('sha256').update(canonicalName(image)).digest('hex')}`;
export const isCopyName = (image: string): boolean => image.startsWith(COPIES);

export const isPulledByDigest = ({ container_spec: { image, never_pull } }: TaskSpec): boolean =>
  !never_pull && digestOf(image) !== '';

/** Returns the record which proves that the service may have the image of `spec`. */
export function pullRecordOf(service: Service | undefined, spec: TaskSpec): PulledImage | undefined {
  if (!service?.pulled_images.length || !isPulledByDigest(spec)) return undefined;
  const wanted = canonicalName(spec.container_spec.image);
  return service.pulled_images.find(({ name }) => name === wanted);
}
