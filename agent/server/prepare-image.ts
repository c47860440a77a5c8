/** Pulls the image of a task that is about to move to this node. */
import type { EngineClient } from '../../engine/client.js';
import { hasCode, swarmError } from '../../lib/errors.js';
import { commandToSupply } from '../../model/image/built.js';
import type { RequestOf } from '../../model/volume/calls/calls.js';
import { isFixed, isUnanswered, withoutDigest, type ImagePuller } from '../task/images.js';
import type { CallHandlers } from './calls.js';

/** The call succeeds in the same cases in which creating the task's container would find an image (task/create.ts). */
export function imageCalls(
  engine: Pick<EngineClient, 'find' | 'post'>,
  puller: ImagePuller,
): CallHandlers<'image-prepare'> {
  const has = async (image: string | undefined): Promise<boolean> =>
    image !== undefined && (await engine.find(`/images/${image}/json`)) !== undefined;
  async function prepare({ image, login, neverPull }: RequestOf<'image-prepare'>): Promise<void> {
    const isHere = await has(image);
    if (isHere && (neverPull || isFixed(image))) return;
    if (neverPull)
      throw swarmError('IMAGE_NOT_FOUND', {
        image,
        detail: `try again in five minutes if it was pruned there, or copy it there with "${commandToSupply(image)}"`,
      });
    try {
      await puller.pullImage(image, login);
    } catch (error) {
      if (!hasCode(error, 'IMAGE_NOT_FOUND')) throw error;
      if (!isHere && !(isUnanswered(error) && (await has(withoutDigest(image))))) throw error;
    }
  }
  return {
    'image-prepare': async (request) => {
      await prepare(request);
      const { image, tagAs } = request;
      if (tagAs && (await has(image))) {
        const colon = tagAs.lastIndexOf(':');
        await engine.post(`/images/${image}/tag`, {
          query: { repo: tagAs.slice(0, colon), tag: tagAs.slice(colon + 1) },
        });
      }
      return {};
    },
  };
}
