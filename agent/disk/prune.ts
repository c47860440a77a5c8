/**
 * Removes unused images like the engine's own prune, but spares the images that the request names. The engine's prune
 * spares only images that containers use, and on a full disk no container can be created to protect an image.
 */
import { filters, type Filters } from '../../engine/http/query.js';
import { removeImage, tagsOf, type NamedImage } from '../../engine/images/remove.js';
import { NEWEST_FOR_TASKS } from '../../engine/versions.js';
import type { Millis } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { MOMENT_FORMS, momentOf } from '../../lib/moment.js';
import { unusedImages, type ImageEngine, type ListedImage } from './unused-images.js';

const unfit = (field: string, value: string, expected: string): Error =>
  swarmError('REQUEST_UNFIT', { field, value, expected });

/** Returns a predicate that says whether the prune's filters select an image. Throws REQUEST_UNFIT. */
export function selector(given: Filters, now: Millis): (image: ListedImage) => boolean {
  const { dangling, until, label, 'label!': without, ...others } = given;
  const [unknown] = Object.keys(others);
  if (unknown !== undefined) throw unfit('filter', unknown, 'until, label, label! or dangling');
  const [choice = 'true'] = dangling?.values ?? [];
  if (!/^(true|false|1|0)$/.test(choice)) throw unfit('dangling', choice, 'true or false');
  const takesTagged = choice === 'false' || choice === '0';
  const ends = (until?.values ?? []).map((text) => {
    const end = momentOf(text, now);
    if (end === undefined) throw unfit('until', text, MOMENT_FORMS);
    return end;
  });
  return (image) => {
    const labels = Object.entries(image.Labels ?? {});
    const has = (wanted: string): boolean => labels.some(([key, value]) => [key, `${key}=${value}`].includes(wanted));
    return (
      (takesTagged || tagsOf(image).length === 0) &&
      ends.every((end) => image.Created * 1000 <= end) &&
      (label?.values.every(has) ?? true) &&
      !without?.values.every(has)
    );
  };
}

/** `query` has `filters` as in the Docker API, and a `keep` parameter for each name or id to spare. */
export async function pruneImages(
  engine: ImageEngine,
  query: URLSearchParams,
  now: Millis,
): Promise<{ ImagesDeleted: { Deleted: string }[]; SpaceReclaimed: number }> {
  const isSelected = selector(filters(query), now);
  const kept = new Set<string | undefined>();
  for (const name of query.getAll('keep')) kept.add(await idOf(engine, name));
  const doomed = (await unusedImages(engine)).filter((image) => isSelected(image) && !kept.has(image.Id));
  const before = doomed.length > 0 ? await layersSize(engine) : undefined;
  const removed: ListedImage[] = [];
  for (const image of doomed) if (await removeImage(engine, image)) removed.push(image);
  const after = before === undefined ? undefined : await layersSize(engine);
  const atMost = removed.reduce((sum, { Size }) => sum + Size, 0);
  return {
    ImagesDeleted: removed.map(({ Id }) => ({ Deleted: Id })),
    SpaceReclaimed: before === undefined || after === undefined ? atMost : Math.max(0, before - after),
  };
}

/** Any error except "no such image" aborts the prune, which could otherwise remove an image that must be kept. */
async function idOf(engine: ImageEngine, name: string): Promise<string | undefined> {
  const { status, bytes } = await engine.ask('GET', `/images/${encodeURIComponent(name)}/json`);
  if (status === 200) return (JSON.parse(bytes.toString()) as NamedImage).Id;
  if (status === 404) return undefined;
  throw swarmError('ENGINE_REFUSED', { action: `inspecting image ${name}`, detail: bytes.toString() });
}

/**
 * Returns the size of all image layers, counting shared layers once. Returns undefined on a timeout, which can happen
 * because engines before 23 also measure all volumes.
 */
async function layersSize(engine: ImageEngine): Promise<number | undefined> {
  const signal = AbortSignal.timeout(limits.image_inspect_ms);
  const options = { signal, asked: NEWEST_FOR_TASKS }; // API 1.53 drops LayersSize
  try {
    return (await engine.find<{ LayersSize?: number }>('/system/df?type=image', options))?.LayersSize;
  } catch (error) {
    if (signal.aborted) return undefined;
    throw error;
  }
}
