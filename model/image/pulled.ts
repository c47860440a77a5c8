/** Names for registry images that managers copy to nodes which cannot pull them (manager/services/pulls). */
import { createHash } from 'node:crypto';
import type { PulledImage } from '../../proto/gen/swarm/v1/PulledImage.js';
import type { Service, TaskSpec } from '../../proto/types.js';
import { getImageDigest, toFullImageName, withoutDigest } from './reference.js';

/**
 * The prefix of the names of such copies. It keeps a user who may only upload the images of certain stacks from
 * uploading an image that poses as a copy: no stack's images are named "pulled.images".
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
 * Returns the record which proves that the service may use the image of `spec`. The leader stores such a record once it
 * has seen that the registry grants the service's credentials access to that image.
 */
export function findPullRecord(service: Service | undefined, spec: TaskSpec): PulledImage | undefined {
  if (!service?.pulled_images.length || !isPulledByDigest(spec)) return undefined;
  const canonical = toCanonicalImageName(spec.container_spec.image);
  return service.pulled_images.find(({ name }) => name === canonical);
}
