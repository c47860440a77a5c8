/** Finds the images that no container uses. */
import type { EngineClient } from '../../engine/client.js';
import type { NamedImage } from '../../engine/images/remove.js';
import type { ListedContainer } from '../../engine/own-containers.js';
import { removeImagePins } from '../migrations/containers.js';

export type ImageEngine = Pick<EngineClient, 'get' | 'find' | 'fetch' | 'delete'>;

export interface ListedImage extends NamedImage {
  /** Seconds since 1970. */
  Created: number;
  Size: number;
  Labels: Record<string, string> | null;
}

/** Returns the newest image first, since an image cannot be removed before the images that were built from it. */
export async function listUnusedImages(engine: ImageEngine): Promise<ListedImage[]> {
  const images = await engine.get<ListedImage[]>('/images/json');
  const containers = await removeImagePins(
    engine,
    await engine.get<ListedContainer[]>('/containers/json', { all: true }),
  );
  const used = new Set(containers.map(({ ImageID }) => ImageID));
  return images.filter(({ Id }) => !used.has(Id)).sort((a, b) => b.Created - a.Created);
}
