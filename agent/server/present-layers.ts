/**
 * Finds the layers of an image that this node's engine already has, so that a manager can skip them in an upload. Also
 * removes the partial images that only served to hold such layers.
 */
import type { EngineClient } from '../../engine/client.js';
import type { InspectedImage } from '../../engine/images/answers.js';
import { removeName, type ImageRemover, type NamedImage } from '../../engine/images/remove.js';
import { grantedStackOf } from '../../model/image/built.js';
import { isPartial } from '../../model/image/partial.js';
import type { ResultOf } from '../../model/volume/calls/calls.js';
import type { BuiltImages } from '../disk/built-images.js';
import type { CallHandlers } from './calls.js';

export function layerCalls(
  engine: Pick<EngineClient, 'find'> & ImageRemover,
  builtImages: Pick<BuiltImages, 'asked'>,
): CallHandlers<'image-layers' | 'image-remove-partial'> {
  /** The layers of an image id never change, so entries stay valid. */
  const known = new Map<string, readonly string[]>();
  const layersOf = async (id: string, signal: AbortSignal): Promise<readonly string[]> => {
    const layers =
      known.get(id) ?? (await engine.find<InspectedImage>(`/images/${id}/json`, { signal }))?.RootFS?.Layers;
    if (layers) known.set(id, layers);
    return layers ?? [];
  };
  return {
    'image-layers': async ({ layers, stacks }, { signal }) => {
      const images = (await engine.find<NamedImage[]>('/images/json', { signal })) ?? [];
      const ids = new Set(images.map(({ Id }) => Id));
      for (const id of known.keys()) if (!ids.has(id)) known.delete(id);
      let best: ResultOf<'image-layers'> = { present: 0, image: '' };
      const partial: string[] = [];
      for (const { Id: image, RepoTags: names } of images) {
        if (stacks && !names?.some((name) => grantedStackOf(stacks, name))) continue;
        const partialNames = names?.filter(isPartial) ?? [];
        if (best.present === layers.length && partialNames.length === 0) continue;
        const own = await layersOf(image, signal);
        const differs = layers.findIndex((id, index) => id !== own[index]);
        const present = differs < 0 ? layers.length : differs;
        if (present > best.present) best = { present, image };
        if (present === own.length) partial.push(...partialNames);
      }
      // The manager will leave out these layers, so their image must not be cleaned up.
      for (const name of images.find(({ Id }) => Id === best.image)?.RepoTags ?? []) await builtImages.asked(name);
      return { ...best, partial };
    },
    'image-remove-partial': async ({ names }) => {
      for (const name of names.filter(isPartial)) await removeName(engine, name);
      return {};
    },
  };
}
