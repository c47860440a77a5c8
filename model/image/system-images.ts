/** The images that nodes run for the swarm itself: HAProxy (the reverse proxy) and restic (the backup tool). */
import type { SystemImage } from '../../proto/gen/swarm/v1/SystemImage.js';
import type { Cluster } from '../../proto/types.js';

/**
 * Returns the cluster's stored entry for one of these images. `image` is the name as it appears in the cluster's
 * settings.
 */
export const findSystemImage = (cluster: Cluster | undefined, image: string): SystemImage | undefined =>
  cluster?.system_images.find((entry) => entry.image === image);
