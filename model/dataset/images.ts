/** Reads the stored order in which images have opened the data of a service. */
import type { ImageHistory } from '../../proto/gen/swarm/v1/ImageHistory.js';
import type { Dataset } from '../../proto/types.js';
import { isSameImage } from '../app-upgrade/definition.js';
import { getImageDigest } from '../image/reference.js';
import { compareTagVersions } from '../image/tag-version.js';

interface ImageHistoryView {
  datasets: { get(id: string): Dataset | undefined };
}

/** The id of a directory's dataset is a JSON array, so the two kinds never collide. */
export const formatImagesId = (service: string): string => `images of ${service}`;

export const findStoredImages = ({ datasets }: ImageHistoryView, service: string): ImageHistory | undefined =>
  datasets.get(formatImagesId(service))?.image_history ?? undefined;

/** A tag that was once deployed without a digest does not stand for its later images. */
export const findImageIndex = (images: readonly string[], wanted: string): number =>
  images.findIndex((each) => isSameImage(each, wanted) && (getImageDigest(each) !== '' || !getImageDigest(wanted)));

/**
 * Whether `image` is an earlier one than `other`: by the versions in their tags, or else because it comes first in
 * `images`. That alone would misjudge a version that has failed once, and comes again after one in between. An image
 * that is not in the list is still to come.
 */
export function isEarlierImage(images: readonly string[], image: string, other: string): boolean {
  const order = compareTagVersions(image, other);
  if (order !== 0) return order < 0;
  const [index, otherIndex] = [findImageIndex(images, image), findImageIndex(images, other)];
  return index >= 0 && (otherIndex < 0 || index < otherIndex);
}
