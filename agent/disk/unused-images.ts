/** Finds the images that no container uses. */
import type { EngineClient } from '../../engine/client.js';
import type { NamedImage } from '../../engine/images/remove.js';
import { isOwnContainer, type ListedContainer } from '../../engine/own-containers.js';
import { removePlaceholder } from '../../engine/placeholders.js';

export type ImageEngine = Pick<EngineClient, 'get' | 'find' | 'fetch' | 'delete'>;

export interface ListedImage extends NamedImage {
  /** Seconds since 1970. */
  Created: number;
  Size: number;
  Labels: Record<string, string> | null;
}

/**
 * The label of placeholder containers that only keep an image from being pruned. Nothing creates them, but an engine
 * may still have some.
 */
const PIN_LABEL = 'com.docker.swarm.spares-image';

/**
 * Returns the newest image first, since an image cannot be removed before the images that were built from it. Also
 * removes leftover containers with PIN_LABEL.
 */
export async function listUnusedImages(engine: ImageEngine): Promise<ListedImage[]> {
  const images = await engine.get<ListedImage[]>('/images/json');
  const used = new Set<string>();
  for (const container of await engine.get<ListedContainer[]>('/containers/json', { all: true })) {
    if (await isOwnContainer(engine, container, { label: PIN_LABEL })) await removePlaceholder(engine, container.Id);
    else used.add(container.ImageID);
  }
  return images.filter(({ Id }) => !used.has(Id)).sort((a, b) => b.Created - a.Created);
}
