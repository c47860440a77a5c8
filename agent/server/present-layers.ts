/**
 * Finds the layers of an image that this node's engine already has, so that a manager can skip them when it uploads the
 * image. Also removes "partial" images, which have only the first layers of an image, and only served to keep these
 * layers in the engine.
 */
import type { EngineClient } from '../../engine/client.js';
import type { InspectedImage } from '../../engine/images/platforms.js';
import { removeImageName, type ImageRemover, type NamedImage } from '../../engine/images/remove.js';
import { findGrantedImageStack } from '../../model/image/built.js';
import { isPartialImage } from '../../model/image/partial.js';
import type { BuiltImageCleaner } from '../disk/built-images.js';
import type { NodeCallHandlers } from './calls.js';

/**
 * Returns the handlers of the manager's two calls. `image-layers` finds the local image that shares the most leading
 * layers with the requested image, and returns it with the number of these layers (`present`). Its result `partial`
 * names the partial images that consist only of layers of the requested image. If the request has `stacks` (those that
 * the user may deploy), only images built for these stacks are considered.
 */
export function createLayerHandlers(
  engine: Pick<EngineClient, 'find'> & ImageRemover,
  builtImages: Pick<BuiltImageCleaner, 'markRequested'>,
): NodeCallHandlers<'image-layers' | 'image-remove-partial'> {
  /** The layers of an image id never change, so entries stay valid. */
  const layersById = new Map<string, readonly string[]>();
  const fetchLayers = async (id: string, signal: AbortSignal): Promise<readonly string[]> => {
    const layers =
      layersById.get(id) ?? (await engine.find<InspectedImage>(`/images/${id}/json`, { signal }))?.RootFS?.Layers;
    if (layers) layersById.set(id, layers);
    return layers ?? [];
  };
  return {
    'image-layers': async ({ layers, stacks }, { signal }) => {
      const images = (await engine.find<NamedImage[]>('/images/json', { signal })) ?? [];
      const ids = new Set(images.map(({ Id }) => Id));
      for (const id of layersById.keys()) if (!ids.has(id)) layersById.delete(id);
      let best = { present: 0, image: '' };
      const partial: string[] = [];
      for (const { Id: image, RepoTags: names } of images) {
        if (stacks && !names?.some((name) => findGrantedImageStack(stacks, name))) continue;
        const partialNames = names?.filter(isPartialImage) ?? [];
        if (best.present === layers.length && partialNames.length === 0) continue;
        const imageLayers = await fetchLayers(image, signal);
        const firstMismatch = layers.findIndex((id, index) => id !== imageLayers[index]);
        const sharedLayerCount = firstMismatch < 0 ? layers.length : firstMismatch;
        if (sharedLayerCount > best.present) best = { present: sharedLayerCount, image };
        if (sharedLayerCount === imageLayers.length) partial.push(...partialNames);
      }
      // The manager will leave out these layers, so their image must not be cleaned up.
      for (const name of images.find(({ Id }) => Id === best.image)?.RepoTags ?? [])
        await builtImages.markRequested(name);
      return { ...best, partial };
    },
    'image-remove-partial': async ({ names }) => {
      for (const name of names.filter(isPartialImage)) await removeImageName(engine, name);
      return {};
    },
  };
}
