import { isCopyName } from '../../../model/image/pulled.js';
import { problem } from './problem.js';

// distribution/reference: [domain[:port]/]path[:tag][@digest]
const IMAGE =
  /^(?:(?:[a-zA-Z0-9](?:[a-zA-Z0-9.-]*[a-zA-Z0-9])?|\[[0-9a-fA-F:]+\])(?::\d+)?\/)?[a-z0-9]+(?:(?:[._]|__|-+)[a-z0-9]+)*(?:\/[a-z0-9]+(?:(?:[._]|__|-+)[a-z0-9]+)*)*(?::\w[\w.-]{0,127})?(?:@[A-Za-z][A-Za-z0-9]*:[0-9a-fA-F]{32,})?$/;

/** Throws, in Docker's wording, if `image` is not a valid image reference. */
export function checkImage(image: string): void {
  if (image === '') throw problem('ContainerSpec: image reference must be provided');
  if (!IMAGE.test(image)) throw problem(`ContainerSpec: "${image}" is not a valid repository/tag`);
  if (isCopyName(image)) throw problem(`ContainerSpec: "${image}" is a node's copy. Name the image in its registry`);
}
