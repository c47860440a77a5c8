/**
 * Creates the components that handle container images. They run on every manager, whether it is the leader or not: the
 * image cache, the loop that fills it (`ImageKeeper`), and lookups of tags in registries. The cache consists of a store
 * of layers and a catalog of image configurations; `LayerSupply` transfers layers between it and the nodes.
 */
import { fetchHubDigest } from './docker-hub.js';
import { RegistryLookup } from './lookup.js';
import type { ImageRegistry } from './digests.js';
import type { LoopOptions } from '../../loops/keyed-loop.js';
import { ImageCache } from './cache.js';
import { ImageCatalog } from './catalog.js';
import { ImageKeeper } from './keeper.js';
import { LayerStore, type LayerStoreOptions } from './layer-store.js';
import type { NodeAccess } from './node-image-client.js';
import { LayerSupply } from './supply.js';

interface Options extends LoopOptions, NodeAccess, Pick<LayerStoreOptions, 'space'> {
  nodeId: string;
  registry: ImageRegistry;
  disk: { layersFolder: string; catalogFolder: string };
}

export class ImageComponents {
  readonly cache: ImageCache;
  readonly registry: ImageRegistry;
  readonly #layers: LayerStore;
  readonly #catalog: ImageCatalog;
  readonly #keeper: ImageKeeper;

  constructor({ disk, registry, ...options }: Options) {
    const { clock, log } = options;
    this.registry = new RegistryLookup({
      ...options,
      engine: registry,
      peekDigest: (tag, signal) => fetchHubDigest(tag, { clock, log, signal }),
    });
    this.#layers = new LayerStore({ ...options, folder: disk.layersFolder });
    this.#catalog = new ImageCatalog({ ...options, folder: disk.catalogFolder });
    this.cache = new ImageCache(new LayerSupply({ ...options, layers: this.#layers, catalog: this.#catalog }));
    this.#keeper = new ImageKeeper({ ...options, cache: this.cache });
  }

  start(): void {
    this.#layers.start();
    this.#catalog.start();
    this.#keeper.start();
  }
  async stop(): Promise<void> {
    await this.#keeper.stop();
    this.#layers.stop();
  }
}
