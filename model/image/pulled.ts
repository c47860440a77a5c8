/** Names for registry images that managers copy to nodes which cannot pull them (manager/services/pulls). */
import { createHash } from 'node:crypto';
import type { PulledImage } from '../../proto/gen/swarm/v1/PulledImage.js';
import type { Service, TaskSpec } from '../../proto/types.js';
import { getImageDigest, toFullImageName, withoutDigest } from './reference.js';

/**
 * No stack name maps to "pulled.images" (built.ts), so a user who may only upload the images of certain stacks cannot
 * load such an image.
 */
const COPY_PREFIX = 'swarm.internal/pulled.images/';

/**
 * Returns "REGISTRY/REPOSITORY@DIGEST". The digest alone is not a safe key, since any registry can claim to have that
 * digest.
 */
export const toCanonicalImageName = (image: string): string =>
  `${toFullImageName(withoutDigest(image)).replace(/:[^:]*$/, '')}@${getImageDigest(image)}`;

/** A loaded image has no repo digest, so a copy needs a tag. Nodes clean up unneeded copies like old builds. */
export const toImageCopyName = (image: string): string =>
  `${COPY_PREFIX}copy:${createHash('sha256').update(toCanonicalImageName(image)).digest('hex')}`;
export const isImageCopyName = (image: string): boolean => image.startsWith(COPY_PREFIX);

export const isPulledByDigest = ({ container_spec: { image, never_pull } }: TaskSpec): boolean =>
  !never_pull && getImageDigest(image) !== '';

/**
 * Returns the record which proves that the service may have the image of `spec`: the leader has seen the registry show
 * that image to the service's credentials.
 */
export function findPullRecord(service: Service | undefined, spec: TaskSpec): PulledImage | undefined {
  if (!service?.pulled_images.length || !isPulledByDigest(spec)) return undefined;
  const canonical = toCanonicalImageName(spec.container_spec.image);
  return service.pulled_images.find(({ name }) => name === canonical);
}
