/**
 * Removes images built with `--build` that the cluster no longer needs, after a grace period.
 *
 * Owns: the time at which each built image was first seen or last requested. Never: removes an image that also has
 * another name, or removes a container.
 */
import { removeImage, tagsOf, type NamedImage } from '../../engine/images/remove.js';
import type { Clock, Millis } from '../../lib/clock.js';
import { messageOf, swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { Log } from '../../lib/log.js';
import { builtStackOf } from '../../model/image/built.js';
import type { CallHandlers } from '../server/calls.js';
import { unusedImages, type ImageEngine } from './unused-images.js';

const isBuilt = (name: string): boolean => builtStackOf(name) !== undefined;
const repositoryOf = (name: string): string => name.slice(0, name.lastIndexOf(':'));

export class BuiltImages {
  readonly calls: CallHandlers<'image-clean'> = {
    'image-clean': ({ needed }, { signal }) =>
      this.clean(new Set(needed), signal).catch((error: unknown) => {
        throw swarmError('ENGINE_REFUSED', { action: 'removing old builds', detail: messageOf(error) });
      }),
  };
  readonly #engine: ImageEngine;
  readonly #clock: Clock;
  readonly #log: Log;
  /** By image name: when the image was first seen or last requested, on the monotonic clock. */
  readonly #noticed = new Map<string, Millis>();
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
  async asked(name: string): Promise<void> {
    if (isBuilt(name)) this.#noticed.set(name, this.#clock.monotonic());
    await Promise.allSettled(this.#removals); // this image may be being removed
  }

  /**
   * Removes the built images that are not `needed` and whose grace period is over. `again` is the time until the next
   * grace period ends.
   */
  async clean(needed: ReadonlySet<string>, signal: AbortSignal): Promise<{ again?: Millis }> {
    const present = new Set((await this.#engine.get<NamedImage[]>('/images/json')).flatMap(tagsOf).filter(isBuilt));
    for (const name of present) if (!this.#noticed.has(name)) this.#noticed.set(name, this.#clock.monotonic());
    for (const name of this.#noticed.keys())
      if (!present.has(name) && this.#wait(name, limits.built_image_grace_ms) <= 0) this.#noticed.delete(name);
    if ([...present].every((name) => needed.has(name))) return {};

    const bases = this.#bases(present, needed);
    const graceOf = (name: string): Millis =>
      bases.has(name) ? limits.built_image_last_ms : limits.built_image_grace_ms;
    const waits: Millis[] = [];
    for (const image of await unusedImages(this.#engine)) {
      signal.throwIfAborted();
      const names = tagsOf(image);
      if (names.length === 0 || !names.every((name) => present.has(name) && !needed.has(name))) continue;
      const wait = Math.max(...names.map((name) => this.#wait(name, graceOf(name))));
      if (wait > 0) waits.push(wait);
      else await this.#remove(image);
    }
    return waits.length > 0 ? { again: Math.min(...waits) } : {};
  }

  async #remove(image: NamedImage): Promise<void> {
    const removal = removeImage(this.#engine, image);
    this.#removals.add(removal);
    if (await removal.finally(() => this.#removals.delete(removal)))
      this.#log.info({ images: tagsOf(image) }, 'removed a build that no task or kept revision needs');
  }

  /**
   * Returns the latest image of each service that has no needed image on this node. Keeping its layers makes the next
   * upload small.
   */
  #bases(present: ReadonlySet<string>, needed: ReadonlySet<string>): Set<string> {
    // Engines list the newest first, and the sort is stable.
    const oldestFirst = [...present].reverse().sort((a, b) => this.#wait(a, 0) - this.#wait(b, 0));
    const last = new Map(oldestFirst.map((name) => [repositoryOf(name), name]));
    for (const name of present) if (needed.has(name)) last.delete(repositoryOf(name));
    return new Set(last.values());
  }

  #wait(name: string, grace: Millis): Millis {
    return (this.#noticed.get(name) ?? Infinity) + grace - this.#clock.monotonic();
  }
}
