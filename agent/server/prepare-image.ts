/** Pulls the image of a task that is about to move to this node. */
import type { EngineClient } from '../../engine/client.js';
import { hasCode, swarmError } from '../../lib/errors.js';
import { getImageUploadCommand } from '../../model/image/built.js';
import type { NodeCallRequest } from '../../model/volume/calls/calls.js';
import { isImmutableImage, isRegistryUnreachable, withoutDigest, type ImagePuller } from '../task/images.js';
import type { NodeCallHandlers } from './calls.js';

/**
 * Returns the handler of the managers' call `image-prepare`. `login` has the registry credentials. With `tagAs`, the
 * image is also tagged with that name.
 *
 * If the pull finds no image (IMAGE_NOT_FOUND), the call still succeeds where a task's container could be created: if
 * the node already has the image, or if the registry is unreachable and the node has the name without its digest.
 */
export function createImageHandlers(
  engine: Pick<EngineClient, 'find' | 'post'>,
  puller: ImagePuller,
): NodeCallHandlers<'image-prepare'> {
  const hasImage = async (image: string | undefined): Promise<boolean> =>
    image !== undefined && (await engine.find(`/images/${image}/json`)) !== undefined;
  async function prepare({ image, login, neverPull }: NodeCallRequest<'image-prepare'>): Promise<void> {
    const isPresent = await hasImage(image);
    if (isPresent && (neverPull || isImmutableImage(image))) return;
    if (neverPull)
      throw swarmError('IMAGE_NOT_FOUND', {
        image,
        detail: `try again in five minutes if it was pruned there, or copy it there with "${getImageUploadCommand(image)}"`,
      });
    try {
      await puller.pullImage(image, login);
    } catch (error) {
      if (!hasCode(error, 'IMAGE_NOT_FOUND')) throw error;
      if (!isPresent && !(isRegistryUnreachable(error) && (await hasImage(withoutDigest(image))))) throw error;
    }
  }
  return {
    'image-prepare': async (request) => {
      await prepare(request);
      const { image, tagAs } = request;
      if (tagAs && (await hasImage(image))) {
        const colon = tagAs.lastIndexOf(':');
        await engine.post(`/images/${image}/tag`, {
          query: { repo: tagAs.slice(0, colon), tag: tagAs.slice(colon + 1) },
        });
      }
      return {};
    },
  };
}
