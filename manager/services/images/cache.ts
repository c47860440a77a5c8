/** Whole images in this manager's catalog and layer store, where no prune of an engine reaches them. */
import { buildsOf, type Build } from '../../../engine/images/answers.js';
import { idsOf } from '../../../engine/images/layered-archive.js';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { isNamedByContent } from '../../../model/image/built.js';
import type { CatalogEntry } from './catalog.js';
import type { NodeImages } from './node-images.js';
import { stackOf, type LayerSupply, type StoredImage } from './supply.js';

/** All names have their tags. */
export class ImageCache {
  readonly supply: LayerSupply;
  /** Nodes that get an image at the same time wait for one reading of it. */
  readonly #readings = new Map<string, Promise<unknown>>();

  constructor(supply: LayerSupply) {
    this.supply = supply;
  }

  /** Returns the entries that have all their layers. */
  complete(name: string): CatalogEntry[] {
    const { catalog, layers } = this.supply.options;
    return catalog.of(name).filter((entry) => entry.layers.every((id) => layers.has(stackOf(name), id)));
  }

  /** Whether `fromWorker` can tell the image from any other. */
  canVerify(name: string): boolean {
    return isNamedByContent(name) || this.supply.options.catalog.of(name).length > 0;
  }

  /** Throws IMAGE_NOT_FOUND, LAYER_MISSING. */
  get(name: string, build: Build): StoredImage {
    return this.supply.assemble([{ name }], this.#entryOf(name, build).config, { isTrusted: true });
  }

  /** Returns undefined for an image with several platforms, which a copy should keep. */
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
      // This manager's own engine spares the network an image without compression.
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
   * Believes nothing that the worker says. The content must match the digest in the name, or else the configuration in
   * the catalog. Throws IMAGE_NOT_AS_NAMED or LAYER_MISSING if it does not.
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
