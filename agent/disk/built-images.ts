/**
 * Removes images that a deploy with `--build` has built and uploaded to this node, once the cluster no longer needs
 * them and a grace period is over. The period starts when this class first sees the image, and restarts whenever a
 * deploy asks whether the node has it. This class never removes an image that also has another name, nor any container.
 */
import { removeImage, getImageTags, type NamedImage } from '../../engine/images/remove.js';
import type { Clock, Millis } from '../../lib/clock.js';
import { getErrorMessage, swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { Log } from '../../lib/log.js';
import { parseBuiltImageStack } from '../../model/image/built.js';
import type { NodeCallHandlers } from '../server/calls.js';
import { listUnusedImages, type ImageEngine } from './unused-images.js';

const isBuilt = (name: string): boolean => parseBuiltImageStack(name) !== undefined;
const getRepository = (name: string): string => name.slice(0, name.lastIndexOf(':'));

export class BuiltImageCleaner {
  /** Handles the leader's request to clean up. `needed` lists the images that the cluster still needs. */
  readonly calls: NodeCallHandlers<'image-clean'> = {
    'image-clean': ({ needed }, { signal }) =>
      this.clean(new Set(needed), signal).catch((error: unknown) => {
        throw swarmError('ENGINE_REFUSED', { action: 'removing old builds', detail: getErrorMessage(error) });
      }),
  };
  readonly #engine: ImageEngine;
  readonly #clock: Clock;
  readonly #log: Log;
  /** By image name: when the image was first seen or last requested, on the monotonic clock. */
  readonly #lastSeenAt = new Map<string, Millis>();
  readonly #removals = new Set<Promise<boolean>>();

  constructor(engine: ImageEngine, { clock, log }: { clock: Clock; log: Log }) {
    this.#engine = engine;
    this.#clock = clock;
    this.#log = log;
  }

  /**
   * Restarts the image's grace period. Await this before reporting that the node has the image, since a deploy then
   * relies on the image and does not upload it.
   */
  async markRequested(name: string): Promise<void> {
    if (isBuilt(name)) this.#lastSeenAt.set(name, this.#clock.monotonic());
    await Promise.allSettled(this.#removals); // a removal of this image may be in progress
  }

  /**
   * Removes the built images that are not `needed` and whose grace period is over. The result's `again` is the time
   * until the next grace period ends, and is absent if no image waits for removal.
   */
  async clean(needed: ReadonlySet<string>, signal: AbortSignal): Promise<{ again?: Millis }> {
    const localImages = new Set(
      (await this.#engine.get<NamedImage[]>('/images/json')).flatMap(getImageTags).filter(isBuilt),
    );
    for (const name of localImages)
      if (!this.#lastSeenAt.has(name)) this.#lastSeenAt.set(name, this.#clock.monotonic());
    for (const name of this.#lastSeenAt.keys())
      if (!localImages.has(name) && this.#getRemainingGrace(name, limits.built_image_grace_ms) <= 0)
        this.#lastSeenAt.delete(name);
    if (localImages.isSubsetOf(needed)) return {};

    const latestImages = this.#findLatestImages(localImages, needed);
    const getGracePeriod = (name: string): Millis =>
      latestImages.has(name) ? limits.built_image_last_ms : limits.built_image_grace_ms;
    const waits: Millis[] = [];
    for (const image of await listUnusedImages(this.#engine)) {
      signal.throwIfAborted();
      const names = getImageTags(image);
      if (names.length === 0 || !names.every((name) => localImages.has(name) && !needed.has(name))) continue;
      const wait = Math.max(...names.map((name) => this.#getRemainingGrace(name, getGracePeriod(name))));
      if (wait > 0) waits.push(wait);
      else await this.#remove(image);
    }
    return waits.length > 0 ? { again: Math.min(...waits) } : {};
  }

  async #remove(image: NamedImage): Promise<void> {
    const removal = removeImage(this.#engine, image);
    this.#removals.add(removal);
    if (await removal.finally(() => this.#removals.delete(removal)))
      this.#log.info({ images: getImageTags(image) }, 'removed a build that no task or kept revision needs');
  }

  /**
   * Returns the latest image of each service (each has its own image repository), unless the cluster still needs
   * another of that service's images on this node. The latest image gets a longer grace period, since its layers make
   * the service's next upload small.
   */
  #findLatestImages(localImages: ReadonlySet<string>, needed: ReadonlySet<string>): Set<string> {
    // The engine lists the newest image first. The sort is stable, so images that were last seen at the same time stay
    // in order of age.
    const oldestFirst = [...localImages]
      .reverse()
      .sort((a, b) => this.#getRemainingGrace(a, 0) - this.#getRemainingGrace(b, 0));
    const latestByRepository = new Map(oldestFirst.map((name) => [getRepository(name), name]));
    for (const name of localImages) if (needed.has(name)) latestByRepository.delete(getRepository(name));
    return new Set(latestByRepository.values());
  }

  /**
   * Returns how much of the grace period is left. Infinity for an image that has not been seen yet, so that it is kept.
   */
  #getRemainingGrace(name: string, grace: Millis): Millis {
    return (this.#lastSeenAt.get(name) ?? Infinity) + grace - this.#clock.monotonic();
  }
}
