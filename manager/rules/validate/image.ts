import { isImageCopyName } from '../../../model/image/pulled.js';
import { specError } from './errors.js';

// An image reference, in the grammar of Docker's distribution/reference: [domain[:port]/]path[:tag][@digest]
const IMAGE_PATTERN =
  /^(?:(?:[a-zA-Z0-9](?:[a-zA-Z0-9.-]*[a-zA-Z0-9])?|\[[0-9a-fA-F:]+\])(?::\d+)?\/)?[a-z0-9]+(?:(?:[._]|__|-+)[a-z0-9]+)*(?:\/[a-z0-9]+(?:(?:[._]|__|-+)[a-z0-9]+)*)*(?::\w[\w.-]{0,127})?(?:@[A-Za-z][A-Za-z0-9]*:[0-9a-fA-F]{32,})?$/;

export const isImageReference = (image: string): boolean => IMAGE_PATTERN.test(image);

/**
 * Throws, in Docker's wording, if `image` is not a valid image reference, or is the internal name of an image that was
 * copied between nodes.
 */
export function checkImage(image: string): void {
  if (image === '') throw specError('ContainerSpec: image reference must be provided');
  if (!isImageReference(image)) throw specError(`ContainerSpec: "${image}" is not a valid repository/tag`);
  if (isImageCopyName(image))
    throw specError(`ContainerSpec: "${image}" is a node's copy. Name the image in its registry`);
}
