/**
 * This manager's on-disk cache of container images, from which it can send an image to any node. It is independent of
 * the engines, so pruning an engine does not affect it. The images' configurations are in a `catalog`, and their layers
 * are stored separately for each stack. `layerSupply` holds both, and transfers layers from and to the engines.
 */
import { listPlatformImages, type PlatformImage } from '../../../engine/images/platforms.js';
import { computeImageIds } from '../../../engine/images/layered-archive.js';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { isNamedByContent } from '../../../model/image/built.js';
import type { CatalogEntry } from './catalog.js';
import type { NodeImageClient } from './node-image-client.js';
import { getImageStack, type LayerSupply, type StoredImage } from './supply.js';

/** All image names include their tags. */
export class ImageCache {
  readonly layerSupply: LayerSupply;
  /** Reads in progress, so that concurrent copies of an image to several nodes share one read. */
  readonly #pendingReads = new Map<string, Promise<unknown>>();

  constructor(supply: LayerSupply) {
    this.layerSupply = supply;
  }

  /** Returns the image's catalog entries for which all layers are stored. */
  listComplete(name: string): CatalogEntry[] {
    const { catalog, layers } = this.layerSupply.options;
    return catalog.list(name).filter((entry) => entry.layers.every((id) => layers.has(getImageStack(name), id)));
  }

  /** Whether `fetchFromWorker` can verify the image's content. */
  canVerify(name: string): boolean {
    return isNamedByContent(name) || this.layerSupply.options.catalog.list(name).length > 0;
  }

  /** Throws IMAGE_NOT_FOUND, LAYER_MISSING. */
  get(name: string, platformImage: PlatformImage): StoredImage {
    return this.layerSupply.assemble([{ name }], this.#requireEntry(name, platformImage).config, { isTrusted: true });
  }

  /**
   * Reads an image from a manager's engine, which is trusted. Returns undefined for a multi-platform image, whose copy
   * should keep all platforms.
   */
  async fetchFromManager(
    source: NodeImageClient,
    name: string,
    signal: AbortSignal,
    onBytes?: (count: number) => void,
  ): Promise<StoredImage | undefined> {
    const { layerSupply } = this;
    const inspected = await source.inspect(name);
    if (!inspected?.Id || listPlatformImages(inspected).length > 1) return undefined;
    const [id, stack] = [inspected.Id, getImageStack(name)];
    const missingLayers = layerSupply.listMissingLayers(stack, inspected.RootFS?.Layers ?? []);
    if (missingLayers.length > 0 || layerSupply.findConfig(id) === undefined) {
      // Prefer this manager's own engine, which avoids sending an uncompressed image over the network.
      await this.#deduplicate(`${stack} ${id}`, () =>
        layerSupply.withNode(layerSupply.options.nodeId, signal, async (localEngine) =>
          layerSupply.fetch((await localEngine.inspect(id)) ? localEngine : source, id, stack, missingLayers, onBytes),
        ),
      );
    }
    const image = layerSupply.assemble([{ name }], layerSupply.findConfig(id) ?? '', { isTrusted: true });
    layerSupply.options.catalog.add({ name, config: image.config, ids: [id, ...computeImageIds(image)] });
    return image;
  }

  /**
   * Reads an image from a worker, which is not trusted. The content must match the digest in the image's name, or else
   * its configuration in the catalog. Throws IMAGE_NOT_AS_NAMED or LAYER_MISSING if it does not.
   */
  async fetchFromWorker(source: NodeImageClient, name: string, platformImage: PlatformImage): Promise<StoredImage> {
    const { layerSupply } = this;
    const stack = getImageStack(name);
    const read = (ids: readonly string[]) =>
      layerSupply.read(source, name, stack, layerSupply.listMissingLayers(stack, ids));
    await this.#deduplicate(`${name} ${platformImage.platform.architecture}`, async () => {
      if (!isNamedByContent(name)) return read(this.#requireEntry(name, platformImage).layers);
      const claimedLayers = (await source.inspect(name))?.RootFS?.Layers ?? [];
      const config = await read(claimedLayers.slice(0, limits.image_layers_max));
      return layerSupply.assemble([{ name }], config ?? '', { isTrusted: false });
    });
    return this.get(name, platformImage);
  }

  #requireEntry(image: string, platformImage: PlatformImage): CatalogEntry {
    const entry = this.layerSupply.options.catalog.find(image, platformImage);
    if (entry) return entry;
    throw swarmError('IMAGE_NOT_FOUND', { image, detail: 'the manager does not know its content' });
  }

  #deduplicate(key: string, read: () => Promise<unknown>): Promise<unknown> {
    return this.#pendingReads.getOrInsertComputed(key, () => read().finally(() => this.#pendingReads.delete(key)));
  }
}
