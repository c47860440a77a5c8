/**
 * Removes the images of `--build` that the cluster no longer needs.
 *
 * Owns: when each built image last got attention. Never: removes an image that has any other name, or a container.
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
  /** By name: when it was first seen, or last asked about. Monotonic. */
  readonly #noticed = new Map<string, Millis>();
  readonly #removals = new Set<Promise<boolean>>();

  constructor(engine: ImageEngine, { clock, log }: { clock: Clock; log: Log }) {
    this.#engine = engine;
    this.#clock = clock;
    this.#log = log;
  }

  /** Await it before telling anybody that the node has the image. A deploy then relies on it, and does not send it. */
  async asked(name: string): Promise<void> {
    if (isBuilt(name)) this.#noticed.set(name, this.#clock.monotonic());
    await Promise.allSettled(this.#removals); // it may be too late for this image
  }

  /** See the call `image-clean`. */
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

  /** Returns the last image of each service that has no needed one here. Its layers make the next upload small. */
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
