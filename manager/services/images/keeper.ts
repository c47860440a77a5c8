/**
 * The loop that keeps images which are never pulled (`--pull never`) in this manager's cache, for all services and
 * retained revisions. It runs on every manager, since any of them may become the leader after the engines were pruned.
 *
 * - Watches: services with such images.
 * - Writes: the cache, and this manager's engine if the leader finds no source for an image.
 */
import { buildFor, buildsOf, hostOf } from '../../../engine/images/answers.js';
import { delayAfter } from '../../../lib/backoff.js';
import { MINUTE, type Millis } from '../../../lib/clock.js';
import { messageOf } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { builtStackOf } from '../../../model/image/built.js';
import { digestOf, withTag } from '../../../model/image/reference.js';
import { KeyedLoop, type LoopOptions } from '../../loops/keyed-loop.js';
import type { Watches } from '../../store/watches.js';
import type { ImageCache } from './cache.js';
import { revisionImages, unpulledImage } from './decide.js';
import { RANKS } from './layer-store.js';
import type { NodeImages } from './node-images.js';
import { stackOf } from './supply.js';

const ALL = '';
/** Gives a deploy time to finish first. */
const AFTER_CHANGE: Millis = 10_000;

export class ImageKeeper extends KeyedLoop<LoopOptions & { cache: ImageCache }> {
  readonly name = 'image-keeper';
  /**
   * The backoff for reading each image. In a cache that is too small, images would otherwise evict each other all day.
   */
  readonly #readings = new Map<string, { id: string; count: number; againAt: Millis }>();

  protected enqueueAll(): void {
    this.enqueueAfter(ALL, AFTER_CHANGE);
  }
  protected readonly watches: Watches = {
    service: ({ object }) => unpulledImage(object.spec).length > 0 && this.enqueueAll(),
  };

  protected async reconcile(): Promise<void> {
    const { store, cache, log } = this.options;
    const { catalog, nodeId } = cache.supply.options;
    const present = new Set([...store.view.services.values()].flatMap(({ spec }) => unpulledImage(spec)));
    // Images with a digest are skipped, since an archive does not preserve the registry's digest.
    const images = [...present, ...revisionImages(store.view)].filter((image) => digestOf(image) === '');
    catalog.keepOnly(images);
    this.#protect(images, present);
    for (const image of this.#readings.keys()) if (!images.includes(image)) this.#readings.delete(image);
    if (images.length > 0 || !catalog.isEmpty) this.enqueueAfter(ALL, MINUTE);
    if (store.view.nodes.get(nodeId)?.status.state !== 'ready') return;

    const lost = this.#lostImages();
    for (const image of images) {
      // Unlike other names, the name of a built image never refers to different content later.
      if (builtStackOf(image) !== undefined && cache.complete(image).length > 0 && !lost.has(image)) continue;
      try {
        await this.jobs.inTime(limits.image_copy_ms, (signal) =>
          cache.supply.on(nodeId, signal, (own) => this.#keep(own, image, lost.has(image), signal)),
        );
      } catch (error) {
        if (this.jobs.signal.aborted) return;
        log.warn({ image, reason: messageOf(error) }, 'cannot cache an image, so a prune of all engines may lose it');
      }
    }
  }

  #protect(images: readonly string[], present: ReadonlySet<string>): void {
    const { catalog, layers } = this.options.cache.supply.options;
    layers.keep(
      images.flatMap((image) => {
        const [stack, rank] = [stackOf(image), present.has(image) ? RANKS.service : RANKS.revision];
        return catalog.of(image).flatMap((entry) => entry.layers.map((id) => ({ stack, id, rank })));
      }),
    );
  }

  #lostImages(): Set<string> {
    const { view } = this.options.store;
    const records = [...view.nodes.values()].flatMap(({ status, images }) => (status.state === 'ready' ? images : []));
    const ofServices = records.flatMap(({ name, presence }) => (presence === 'unobtainable' ? name : []));
    return new Set([...ofServices, ...(view.cluster()?.lost_images ?? [])]);
  }

  async #keep(own: NodeImages, image: string, isLost: boolean, signal: AbortSignal): Promise<void> {
    const { cache, clock } = this.options;
    const { catalog } = cache.supply.options;
    const name = withTag(image);
    const inspected = await own.inspect(name);
    const id = inspected?.Id;
    if (!inspected || id === undefined) return isLost ? this.#offer(name, signal) : undefined;
    if (cache.complete(name).some(({ ids }) => ids.includes(id))) return;
    // Remove outdated entries first: if the name's new image does not fit into the cache, the old image must not come
    // back after a prune.
    for (const entry of new Set(buildsOf(inspected).flatMap((build) => catalog.find(name, build) ?? [])))
      if (!entry.ids.includes(id)) catalog.remove(entry);

    const last = this.#readings.get(image);
    if (last?.id === id && last.againAt > clock.monotonic()) return;
    const count = last?.id === id ? last.count + 1 : 1;
    const againAt = clock.monotonic() + delayAfter(count, MINUTE, limits.built_image_look_ms);
    this.#readings.set(image, { id, count, againAt });
    await cache.fromManager(own, name, signal);
  }

  /**
   * Loads a lost image from the cache into this manager's engine, since the leader can read other managers' engines,
   * but not their caches.
   */
  async #offer(name: string, signal: AbortSignal): Promise<void> {
    const { cache, store } = this.options;
    const { nodeId } = cache.supply.options;
    const builds = cache.complete(name).map(({ build }) => build);
    const build = buildFor(builds, hostOf(store.view.nodes.get(nodeId)?.description ?? null))?.build ?? builds[0];
    if (build) await cache.supply.load(nodeId, cache.get(name, build), signal);
  }
}
