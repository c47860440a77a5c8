/** Creates a container of the node's reverse proxy, from an image that the node has or can pull. */
import { hasCode, getErrorMessage } from '../../lib/errors.js';
import { isRateLimited } from '../../lib/registry-refusal.js';
import { raceWithAbort } from '../../lib/timeout.js';
import { toImageCopyName } from '../../model/image/pulled.js';
import type { ContainerConfig, CreatedContainer, Engine } from '../engine/engine.js';
import { isRegistryUnreachable, type ImageCoordinator } from '../task/images.js';

interface CreateContainerDependencies {
  engine: Pick<Engine, 'createContainer'>;
  images: Pick<ImageCoordinator, 'pull'>;
  /** Aborts the wait for a pull. */
  signal: AbortSignal;
}

/**
 * A local image is preferred, since an administrator may have pushed it to the node. `pinnedImage` is the image's
 * reference by digest, or "" if the digest is not known.
 *
 * Throws IMAGE_NOT_FOUND with the registry's reason. The leader then transfers the image to this node
 * (manager/services/pulls/proxy-relay.ts), where it gets the name that `toImageCopyName` returns.
 */
export async function createProxyContainer(
  { engine, images, signal }: CreateContainerDependencies,
  config: ContainerConfig,
  pinnedImage: string,
): Promise<CreatedContainer> {
  /** Pulls without registry credentials. */
  const pullAndCreate = async (Image: string): Promise<CreatedContainer> => {
    await raceWithAbort(images.pull(Image, ''), signal);
    return engine.createContainer({ ...config, Image });
  };
  for (const Image of pinnedImage === '' ? [config.Image] : [config.Image, pinnedImage, toImageCopyName(pinnedImage)]) {
    try {
      return await engine.createContainer({ ...config, Image });
    } catch (error) {
      if (!hasCode(error, 'IMAGE_NOT_FOUND')) throw error;
    }
  }
  if (pinnedImage === '') return pullAndCreate(config.Image);
  try {
    return await pullAndCreate(pinnedImage);
  } catch (error) {
    if (!hasCode(error, 'IMAGE_NOT_FOUND') || isRateLimited(getErrorMessage(error)) || isRegistryUnreachable(error))
      throw error;
    return pullAndCreate(config.Image); // some registries delete a digest when its tag moves on
  }
}
