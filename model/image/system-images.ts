/** The images that nodes run for the swarm itself: HAProxy (the reverse proxy) and restic. */
import type { SystemImage } from '../../proto/gen/swarm/v1/SystemImage.js';
import type { BackupTarget, Cluster, HeldRepository, Service } from '../../proto/types.js';
import { getProxyImage } from '../route/settings.js';
import { DEFAULT_RESTIC_IMAGE } from '../volume/repository.js';

export const RENEW_COMMAND = 'swarm update --renew-images';

export interface SystemImageUsers {
  cluster(): Cluster | undefined;
  services: { values(): Iterable<Service> };
  backupTargets: { values(): Iterable<BackupTarget> };
  heldRepositories: { values(): Iterable<HeldRepository> };
}

/**
 * Returns the cluster's stored entry for one of these images. `image` is the name as it appears in the cluster's
 * settings.
 */
export const findSystemImage = (cluster: Cluster | undefined, image: string): SystemImage | undefined =>
  cluster?.system_images.find((entry) => entry.image === image);

/** Returns the images that routes or backup targets need, as the settings name them. */
export function listUsedSystemImages(view: SystemImageUsers): string[] {
  const hasRoutes = [...view.services.values()].some(({ spec }) => spec.routes.length > 0);
  const resticImages = Array.from(view.backupTargets.values(), ({ spec }) => spec.image || DEFAULT_RESTIC_IMAGE);
  if ([...view.heldRepositories.values()].some(({ is_created }) => is_created)) resticImages.push(DEFAULT_RESTIC_IMAGE);
  return [...new Set(hasRoutes ? [getProxyImage(view.cluster()), ...resticImages] : resticImages)];
}

/** Returns the digests that nodes use for these images, also during a renewal. */
export const listSystemImagePins = (cluster: Cluster | undefined): string[] =>
  (cluster?.system_images ?? []).flatMap(({ pin, renewal, node_pins }) => [
    pin,
    ...(renewal?.pin ? [renewal.pin] : []),
    ...Object.values(node_pins),
  ]);

/**
 * Returns all names and digests of these images, whether or not they are in use: the first route or backup may come
 * when the registry is down.
 */
export function listSystemImageNames(cluster: Cluster, targets: readonly BackupTarget[]): string[] {
  const resticImages = targets.map(({ spec }) => spec.image).filter(Boolean);
  return [getProxyImage(cluster), DEFAULT_RESTIC_IMAGE, ...resticImages, ...listSystemImagePins(cluster)];
}

/**
 * Returns the name under which nodes look for the image. After a renewal that is the pin, since a node may have an
 * older image under the tag.
 */
export function resolveSystemImage(cluster: Cluster | undefined, image: string): string {
  const pinned = findSystemImage(cluster, image);
  return pinned?.is_renewed ? pinned.pin : image;
}

export const isBeingRenewed = ({ renewal }: SystemImage): boolean => renewal?.failure === '';

/** Returns the images of the proxies that are ahead of the cluster's pin, by node id. */
export function getNodeProxyImages(cluster: Cluster | undefined): Record<string, string> {
  const pinned = findSystemImage(cluster, getProxyImage(cluster));
  const renewal = pinned?.renewal;
  return { ...pinned?.node_pins, ...(renewal?.node_id && { [renewal.node_id]: renewal.pin }) };
}
