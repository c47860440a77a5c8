/** Names for registry images that managers copy to nodes which cannot pull them (manager/services/pulls). */
import { createHash } from 'node:crypto';
import type { PulledImage } from '../../proto/gen/swarm/v1/PulledImage.js';
import type { Service, TaskSpec } from '../../proto/types.js';
import { getImageDigest, toFullImageName, withoutDigest } from './reference.js';

/**
 * The prefix of the names of such copies. A user may be limited to uploading the images of certain stacks. No stack's
 * images are named "pulled.images", so such a user cannot upload an image that poses as a copy.
 */
const COPY_PREFIX = 'swarm.internal/pulled.images/';

/**
 * Returns "REGISTRY/REPOSITORY@DIGEST". The digest alone is not a safe key, since any registry can claim to have that
 * digest.
 */
export const toCanonicalImageName = (image: string): string =>
  `${toFullImageName(withoutDigest(image)).replace(/:[^:]*$/, '')}@${getImageDigest(image)}`;

/**
 * Returns the tag under which nodes keep their copy of the image. A copy needs a tag, since an image that was loaded
 * and not pulled has no repo digest. Nodes remove unneeded copies as they remove old built images.
 */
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
