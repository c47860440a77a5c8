/**
 * Removes unused images like the engine's own prune, but spares the images that the request names. The engine's prune
 * spares only images that containers use, and on a full disk no container can be created to protect an image.
 */
import { parseFilters, type QueryFilters } from '../../engine/http/query.js';
import { removeImage, getImageTags, type NamedImage } from '../../engine/images/remove.js';
import { NEWEST_AGENT_API_VERSION } from '../../engine/versions.js';
import type { Millis } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { POINT_IN_TIME_FORMS, parsePointInTime } from '../../lib/moment.js';
import { listUnusedImages, type ImageEngine, type ListedImage } from './unused-images.js';

const createInvalidFilterError = (field: string, value: string, expected: string): Error =>
  swarmError('REQUEST_UNFIT', { field, value, expected });

/** Returns a predicate that says whether the prune's filters select an image. Throws REQUEST_UNFIT. */
export function createImageMatcher(pruneFilters: QueryFilters, now: Millis): (image: ListedImage) => boolean {
  const { dangling, until, label, 'label!': excludedLabels, ...others } = pruneFilters;
  const [unknown] = Object.keys(others);
  if (unknown !== undefined) throw createInvalidFilterError('filter', unknown, 'until, label, label! or dangling');
  const [danglingValue = 'true'] = dangling?.values ?? [];
  if (!/^(true|false|1|0)$/.test(danglingValue))
    throw createInvalidFilterError('dangling', danglingValue, 'true or false');
  const includesTagged = danglingValue === 'false' || danglingValue === '0';
  const cutoffs = (until?.values ?? []).map((text) => {
    const cutoff = parsePointInTime(text, now);
    if (cutoff === undefined) throw createInvalidFilterError('until', text, POINT_IN_TIME_FORMS);
    return cutoff;
  });
  return (image) => {
    const labels = Object.entries(image.Labels ?? {});
    const hasLabel = (filter: string): boolean =>
      labels.some(([key, value]) => [key, `${key}=${value}`].includes(filter));
    return (
      (includesTagged || getImageTags(image).length === 0) &&
      cutoffs.every((cutoff) => image.Created * 1000 <= cutoff) &&
      (label?.values.every(hasLabel) ?? true) &&
      !excludedLabels?.values.every(hasLabel)
    );
  };
}

/** `query` has `filters` as in the Docker API, and a `keep` parameter for each name or id to spare. */
export async function pruneImages(
  engine: ImageEngine,
  query: URLSearchParams,
  now: Millis,
): Promise<{ ImagesDeleted: { Deleted: string }[]; SpaceReclaimed: number }> {
  const isSelected = createImageMatcher(parseFilters(query), now);
  const keptIds = new Set<string | undefined>();
  for (const name of query.getAll('keep')) keptIds.add(await findImageId(engine, name));
  const candidates = (await listUnusedImages(engine)).filter((image) => isSelected(image) && !keptIds.has(image.Id));
  const before = candidates.length > 0 ? await measureLayersSize(engine) : undefined;
  const removed: ListedImage[] = [];
  for (const image of candidates) if (await removeImage(engine, image)) removed.push(image);
  const after = before === undefined ? undefined : await measureLayersSize(engine);
  /** Overstates the freed space if images share layers. */
  const upperBound = removed.reduce((sum, { Size }) => sum + Size, 0);
  return {
    ImagesDeleted: removed.map(({ Id }) => ({ Deleted: Id })),
    SpaceReclaimed: before === undefined || after === undefined ? upperBound : Math.max(0, before - after),
  };
}

/** Any error except "no such image" aborts the prune, which could otherwise remove an image that must be kept. */
async function findImageId(engine: ImageEngine, name: string): Promise<string | undefined> {
  const { status, bytes } = await engine.fetch('GET', `/images/${encodeURIComponent(name)}/json`);
  if (status === 200) return (JSON.parse(bytes.toString()) as NamedImage).Id;
  if (status === 404) return undefined;
  throw swarmError('ENGINE_REFUSED', { action: `inspecting image ${name}`, detail: bytes.toString() });
}

/**
 * Returns the size of all image layers, counting shared layers once. Returns undefined on a timeout, which can happen
 * because engines before 23 also measure all volumes.
 */
async function measureLayersSize(engine: ImageEngine): Promise<number | undefined> {
  const signal = AbortSignal.timeout(limits.image_inspect_ms);
  const options = { signal, apiVersion: NEWEST_AGENT_API_VERSION }; // API 1.53 drops LayersSize
  try {
    return (await engine.find<{ LayersSize?: number }>('/system/df?type=image', options))?.LayersSize;
  } catch (error) {
    if (signal.aborted) return undefined;
    throw error;
  }
}
