/**
 * This manager's cache of complete images: their configurations are in its catalog, and their layers in its layer
 * store. Pruning an engine does not affect the cache.
 */
import { buildsOf, type Build } from '../../../engine/images/answers.js';
import { idsOf } from '../../../engine/images/layered-archive.js';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { isNamedByContent } from '../../../model/image/built.js';
import type { CatalogEntry } from './catalog.js';
import type { NodeImages } from './node-images.js';
import { stackOf, type LayerSupply, type StoredImage } from './supply.js';

/** All image names include their tags. */
export class ImageCache {
  readonly supply: LayerSupply;
  /** Reads in progress, so that concurrent copies of an image to several nodes share one read. */
  readonly #readings = new Map<string, Promise<unknown>>();

  constructor(supply: LayerSupply) {
    this.supply = supply;
  }

  /** Returns the image's catalog entries for which all layers are stored. */
  complete(name: string): CatalogEntry[] {
    const { catalog, layers } = this.supply.options;
    return catalog.of(name).filter((entry) => entry.layers.every((id) => layers.has(stackOf(name), id)));
  }

  /** Whether `fetchFromWorker` can verify the image's content. */
  canVerify(name: string): boolean {
    return isNamedByContent(name) || this.supply.options.catalog.of(name).length > 0;
  }

  /** Throws IMAGE_NOT_FOUND, LAYER_MISSING. */
  get(name: string, build: Build): StoredImage {
    return this.supply.assemble([{ name }], this.#entryOf(name, build).config, { isTrusted: true });
  }

  /**
   * Reads an image from a manager's engine, which is trusted. Returns undefined for a multi-platform image, whose copy
   * should keep all platforms.
   */
  async fromManager(
    source: NodeImages,
    name: string,
    signal: AbortSignal,
    onBytes?: (count: number) => void,
  ): Promise<StoredImage | undefined> {
    const { supply } = this;
    const inspected = await source.inspect(name);
    if (!inspected?.Id || buildsOf(inspected).length > 1) return undefined;
    const [id, stack] = [inspected.Id, stackOf(name)];
    const lacking = supply.lacking(stack, inspected.RootFS?.Layers ?? []);
    if (lacking.length > 0 || supply.configOf(id) === undefined) {
      // Prefer this manager's own engine, which avoids sending an uncompressed image over the network.
      await this.#once(`${stack} ${id}`, () =>
        supply.on(supply.options.nodeId, signal, async (own) =>
          supply.fetch((await own.inspect(id)) ? own : source, id, stack, lacking, onBytes),
        ),
      );
    }
    const image = supply.assemble([{ name }], supply.configOf(id) ?? '', { isTrusted: true });
    supply.options.catalog.add({ name, config: image.config, ids: [id, ...idsOf(image)] });
    return image;
  }

  /**
   * Reads an image from a worker, which is not trusted. The content must match the digest in the image's name, or else
   * its configuration in the catalog. Throws IMAGE_NOT_AS_NAMED or LAYER_MISSING if it does not.
   */
  async fromWorker(source: NodeImages, name: string, build: Build): Promise<StoredImage> {
    const { supply } = this;
    const stack = stackOf(name);
    const read = (ids: readonly string[]) => supply.read(source, name, stack, supply.lacking(stack, ids));
    await this.#once(`${name} ${build.platform.architecture}`, async () => {
      if (!isNamedByContent(name)) return read(this.#entryOf(name, build).layers);
      const claimed = (await source.inspect(name))?.RootFS?.Layers ?? [];
      const config = await read(claimed.slice(0, limits.image_layers_max));
      return supply.assemble([{ name }], config ?? '', { isTrusted: false });
    });
    return this.get(name, build);
  }

  #entryOf(image: string, build: Build): CatalogEntry {
    const entry = this.supply.options.catalog.find(image, build);
    if (entry) return entry;
    throw swarmError('IMAGE_NOT_FOUND', { image, detail: 'the manager does not know its content' });
  }

  #once(key: string, read: () => Promise<unknown>): Promise<unknown> {
    const reading = this.#readings.get(key) ?? read().finally(() => this.#readings.delete(key));
    this.#readings.set(key, reading);
    return reading;
  }
}
