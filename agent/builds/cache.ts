/** Bounds what builds leave in this node's engine, besides their named images, which disk/built-images.ts removes. */
import type { EngineClient } from '../../engine/client.js';
import { getImageNames, removeImage } from '../../engine/images/remove.js';
import { limits } from '../../lib/limits.js';
import { listUnusedImages, type ImageEngine, type ListedImage } from '../disk/unused-images.js';

/** `hasBuildKit`: the docker command could use it. It may still have used the classic builder for some images. */
export async function trimBuildCache(
  engine: ImageEngine & Pick<EngineClient, 'post'>,
  hasBuildKit: boolean,
): Promise<void> {
  const bytes = limits.build_cache_bytes_max;
  // API 1.48 has renamed the parameter.
  if (hasBuildKit) await engine.post('/build/prune', { query: { 'keep-storage': bytes, 'reserved-space': bytes } });
  for (const image of listExcessStages(await listUnusedImages(engine), bytes)) await removeImage(engine, image);
}

/**
 * The classic builder's cache consists of images without a name: earlier stages, and the steps of failed builds. Only
 * an image that was built here has a parent, so none that was pulled or copied is among them. `images` has the newest
 * first. Layers that images share count for each.
 */
export function listExcessStages(
  images: readonly (ListedImage & { ParentId?: string })[],
  maxBytes: number,
): ListedImage[] {
  let total = 0;
  return images.filter(
    (image) => image.ParentId && getImageNames(image).length === 0 && (total += image.Size) > maxBytes,
  );
}
