/**
 * The loop that keeps images which no registry has (`--pull never`) in this manager's cache, so that they survive a
 * `docker image prune` on all nodes. It covers all services, and the earlier versions ("revisions") that are kept for
 * rollbacks. It runs on every manager, since any of them may become the leader. An image is "lost" if the leader finds
 * no node that has it. This loop then loads it from the cache into this manager's engine.
 *
 * The cache consists of a catalog of image configurations and a store of layers. `cache.layerSupply` transfers images
 * between the cache and the engines. A `build` is an image's variant for one platform.
 */
import { choosePlatformImage, listPlatformImages, getHostPlatform } from '../../../engine/images/platforms.js';
import { computeBackoffDelay } from '../../../lib/backoff.js';
import { MINUTE, type Millis } from '../../../lib/clock.js';
import { getErrorMessage } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { parseBuiltImageStack } from '../../../model/image/built.js';
import { getImageDigest, withTag } from '../../../model/image/reference.js';
import { KeyedLoop, type LoopOptions } from '../../loops/keyed-loop.js';
import type { StoreEventHandlers } from '../../store/watches.js';
import type { ImageCache } from './cache.js';
import { listRevisionImages, getUnpulledImages } from './decide.js';
import { LAYER_RANKS } from './layer-store.js';
import type { NodeImageClient } from './node-image-client.js';
import { getImageStack } from './supply.js';

/** One reconciliation handles all images, so the work queue has a single key. */
const ONLY_KEY = '';
/** Gives a deploy time to finish first. */
const DEBOUNCE: Millis = 10_000;

export class ImageKeeper extends KeyedLoop<LoopOptions & { cache: ImageCache }> {
  readonly name = 'image-keeper';
  /**
   * The backoff for reading each image from the engine into the cache. Without it, images would evict each other all
   * day in a cache that is too small.
   */
  readonly #readAttempts = new Map<string, { id: string; count: number; againAt: Millis }>();

  protected enqueueAll(): void {
    this.enqueueAfter(ONLY_KEY, DEBOUNCE);
  }
  protected readonly watches: StoreEventHandlers = {
    service: ({ object }) => getUnpulledImages(object.spec).length > 0 && this.enqueueAll(),
  };

  protected async reconcile(): Promise<void> {
    const { store, cache, log } = this.options;
    const { catalog, nodeId } = cache.layerSupply.options;
    const serviceImages = new Set([...store.view.services.values()].flatMap(({ spec }) => getUnpulledImages(spec)));
    // Images with a digest are skipped, since an archive does not preserve the registry's digest.
    const images = [...serviceImages, ...listRevisionImages(store.view)].filter(
      (image) => getImageDigest(image) === '',
    );
    catalog.keepOnly(images);
    this.#pinLayers(images, serviceImages);
    for (const image of this.#readAttempts.keys()) if (!images.includes(image)) this.#readAttempts.delete(image);
    if (images.length > 0 || !catalog.isEmpty) this.enqueueAfter(ONLY_KEY, MINUTE);
    if (store.view.nodes.get(nodeId)?.status.state !== 'ready') return;

    const lost = this.#listLostImages();
    for (const image of images) {
      // Skip a cached image that a deploy has built: unlike other image names, its name never refers to different
      // content later.
      if (parseBuiltImageStack(image) !== undefined && cache.listComplete(image).length > 0 && !lost.has(image))
        continue;
      try {
        await this.jobs.runWithTimeout(limits.image_copy_ms, (signal) =>
          cache.layerSupply.withNode(nodeId, signal, (localEngine) =>
            this.#cacheImage(localEngine, image, lost.has(image), signal),
          ),
        );
      } catch (error) {
        if (this.jobs.signal.aborted) return;
        log.warn(
          { image, reason: getErrorMessage(error) },
          'cannot cache an image, so a prune of all engines may lose it',
        );
      }
    }
  }

  /**
   * Tells the layer store which layers are needed. Those of running services have a higher rank, and are evicted last.
   */
  #pinLayers(images: readonly string[], serviceImages: ReadonlySet<string>): void {
    const { catalog, layers } = this.options.cache.layerSupply.options;
    layers.pin(
      images.flatMap((image) => {
        const [stack, rank] = [
          getImageStack(image),
          serviceImages.has(image) ? LAYER_RANKS.service : LAYER_RANKS.revision,
        ];
        return catalog.list(image).flatMap((entry) => entry.layers.map((id) => ({ stack, id, rank })));
      }),
    );
  }

  /** Returns the images for which the leader has found no source. */
  #listLostImages(): Set<string> {
    const { view } = this.options.store;
    const records = [...view.nodes.values()].flatMap(({ status, images }) => (status.state === 'ready' ? images : []));
    const unobtainable = records.flatMap(({ name, presence }) => (presence === 'unobtainable' ? name : []));
    return new Set([...unobtainable, ...(view.cluster()?.lost_images ?? [])]);
  }

  async #cacheImage(localEngine: NodeImageClient, image: string, isLost: boolean, signal: AbortSignal): Promise<void> {
    const { cache, clock } = this.options;
    const { catalog } = cache.layerSupply.options;
    const name = withTag(image);
    const inspected = await localEngine.inspect(name);
    const id = inspected?.Id;
    if (!inspected || id === undefined) return isLost ? this.#loadIntoEngine(name, signal) : undefined;
    if (cache.listComplete(name).some(({ ids }) => ids.includes(id))) return;
    // Remove outdated entries first: if the name's new image does not fit into the cache, the old image must not come
    // back after a prune.
    for (const entry of new Set(listPlatformImages(inspected).flatMap((build) => catalog.find(name, build) ?? [])))
      if (!entry.ids.includes(id)) catalog.remove(entry);

    const last = this.#readAttempts.get(image);
    if (last?.id === id && last.againAt > clock.monotonic()) return;
    const count = last?.id === id ? last.count + 1 : 1;
    const againAt = clock.monotonic() + computeBackoffDelay(count, MINUTE, limits.built_image_look_ms);
    this.#readAttempts.set(image, { id, count, againAt });
    await cache.fetchFromManager(localEngine, name, signal);
  }

  /**
   * Loads a lost image from the cache into this manager's engine, since the leader can read other managers' engines,
   * but not their caches.
   */
  async #loadIntoEngine(name: string, signal: AbortSignal): Promise<void> {
    const { cache, store } = this.options;
    const { nodeId } = cache.layerSupply.options;
    const builds = cache.listComplete(name).map(({ build }) => build);
    const build =
      choosePlatformImage(builds, getHostPlatform(store.view.nodes.get(nodeId)?.description ?? null))?.build ??
      builds[0];
    if (build) await cache.layerSupply.load(nodeId, cache.get(name, build), signal);
  }
}
