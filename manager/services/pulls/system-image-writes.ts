/** The writes to `Cluster.system_images`. */
import { getImageDigest } from '../../../model/image/reference.js';
import { findSystemImage, isBeingRenewed, listUsedSystemImages } from '../../../model/image/system-images.js';
import { getProxyImage } from '../../../model/route/settings.js';
import { DEFAULT_RESTIC_IMAGE } from '../../../model/volume/repository.js';
import { makeImageRenewal } from '../../../proto/blank.js';
import type { RenewSystemImagesResponse } from '../../../proto/gen/swarm/v1/RenewSystemImagesResponse.js';
import type { SystemImage } from '../../../proto/gen/swarm/v1/SystemImage.js';
import type { StoreView } from '../../store/kinds.js';
import type { Store, StoreChange } from '../../store/types.js';

/**
 * Returns the write that stores the images in the cluster object. It also drops the images that no setting names any
 * more. An image that is merely unused is kept, since nodes have it under its pinned digest.
 */
export function storeSystemImages(view: StoreView, stored: readonly SystemImage[]): StoreChange[] {
  const cluster = view.cluster();
  if (!cluster || stored.length === 0) return [];
  const configured = [getProxyImage(cluster), DEFAULT_RESTIC_IMAGE, ...listUsedSystemImages(view)];
  const others = cluster.system_images.filter(
    ({ image }) => configured.includes(image) && !stored.some((entry) => entry.image === image),
  );
  return [{ action: 'update', kind: 'cluster', object: { ...cluster, system_images: [...others, ...stored] } }];
}

/**
 * Changes some fields of an image, and keeps what others have written to the rest. Does nothing if the pin has changed
 * since `read` was read.
 */
export async function patchSystemImage(store: Store, read: SystemImage, patch: Partial<SystemImage>): Promise<void> {
  await store.update((view) => {
    const current = findSystemImage(view.cluster(), read.image);
    return current?.pin === read.pin ? storeSystemImages(view, [{ ...current, ...patch }]) : [];
  });
}

/** Serves `RenewSystemImages`. The leader does the work (renewer.ts). A renewal that is under way goes on. */
export async function requestRenewals(store: Store): Promise<RenewSystemImagesResponse> {
  await store.update((view) => {
    const idle = listRenewable(view).filter((pinned) => !isBeingRenewed(pinned));
    return storeSystemImages(
      view,
      idle.map((pinned) => ({ ...pinned, renewal: makeImageRenewal() })),
    );
  });
  const renewing = listRenewable(store.view).map(({ image }) => image);
  return { renewing, skipped: listUsedSystemImages(store.view).filter((image) => !renewing.includes(image)) };
}

const listRenewable = (view: StoreView): SystemImage[] =>
  listUsedSystemImages(view)
    .filter((image) => getImageDigest(image) === '')
    .flatMap((image) => findSystemImage(view.cluster(), image) ?? []);
