/** Moves layers between this manager's store and the engines of nodes. Uploads and the distributor share it. */
import type { Query } from '../../../engine/client.js';
import { pipeline } from 'node:stream';
import { createGzip } from 'node:zlib';
import { EngineFailure } from '../../../engine/client.js';
import { isIncomplete } from '../../../engine/images/answers.js';
import { readImageArchive } from '../../../engine/images/archive.js';
import { contentReader, layersIn, provenDigests } from '../../../engine/images/content-digest.js';
import { kindOf, ZLIB_PIECE_BYTES } from '../../../engine/images/layer-digests.js';
import { idsOf, layeredArchive, type LayeredImage } from '../../../engine/images/layered-archive.js';
import { countBytes } from '../../../lib/count-bytes.js';
import { hasCode, messageOf, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import type { Log } from '../../../lib/log.js';
import { builtStackOf, checkBuiltName } from '../../../model/image/built.js';
import type { ImageName } from '../../../model/image/layers.js';
import { fullName } from '../../../model/image/reference.js';
import type { ResultOf } from '../../../model/volume/calls/calls.js';
import type { ImageCatalog } from './catalog.js';
import type { LayerStore, StoredLayer } from './layer-store.js';
import { NodeImages, type Reach } from './node-images.js';

export interface SupplyOptions extends Reach {
  layers: LayerStore;
  catalog: ImageCatalog;
  /** Of this manager. */
  nodeId: string;
  log: Log;
}

export type StoredImage = LayeredImage<StoredLayer>;
type PresentLayers = ResultOf<'image-layers'>;

interface ReadOptions {
  query?: Query;
  /** Gets the length of each piece of the engine's archive. */
  onBytes?: ((count: number) => void) | undefined;
}

/** The part of the store for an image of this name. */
export const stackOf = (image: string): string => builtStackOf(image) ?? '';

/** Level 6 takes twice as long, for a tenth fewer bytes. A node or a user waits for this. */
const GZIP_LEVEL = 2;

export class LayerSupply {
  readonly options: SupplyOptions;
  /** By the ids of images. Engines show a configuration only in the archive of the whole image. */
  readonly #configs = new Map<string, string>();

  constructor(options: SupplyOptions) {
    this.options = options;
  }

  on<T>(nodeId: string, signal: AbortSignal, use: (node: NodeImages) => Promise<T>): Promise<T> {
    return NodeImages.on(this.options, nodeId, signal, use);
  }

  /** Returns the layers that the store lacks, each once. */
  lacking(stack: string, ids: readonly string[]): string[] {
    return [...new Set(ids)].filter((id) => !this.options.layers.find(stack, id));
  }

  /** Returns that of an image which was loaded or read lately. */
  configOf(imageId: string): string | undefined {
    return this.#configs.get(imageId);
  }

  /** Reads an image from a manager's engine, and stores those of its layers that are `wanted`. Throws LAYERS_NO_ROOM. */
  async fetch(
    source: NodeImages,
    imageId: string,
    stack: string,
    wanted: readonly string[],
    onBytes?: ReadOptions['onBytes'],
  ): Promise<void> {
    const config = await this.read(source, imageId, stack, wanted, { onBytes });
    if (config !== undefined) this.#remember(imageId, config);
  }

  /** The same from any node. Layers are stored under their true digests. Returns the configuration, unchecked. */
  async read(
    source: NodeImages,
    image: string,
    stack: string,
    wanted: readonly string[],
    { query = {}, onBytes }: ReadOptions = {},
  ): Promise<string | undefined> {
    const readOther = contentReader();
    const archive = await source.save(image, query);
    const [saved] = await readImageArchive(onBytes ? countBytes(archive, onBytes) : archive, async (file) => {
      const [kind, content] = await kindOf(file);
      if (kind === 'other') return readOther({ ...file, content });
      const [, hex] = /^blobs\/sha256\/(.*)/.exec(file.name) ?? [];
      if (kind === 'tar' && hex !== undefined && !wanted.includes(`sha256:${hex}`)) return {};
      const gzip = () => createGzip({ level: GZIP_LEVEL, chunkSize: ZLIB_PIECE_BYTES });
      const gzipped = kind === 'gzip' ? content : pipeline(content, gzip(), () => undefined);
      await this.options.layers.add(stack, gzipped, (id) => wanted.includes(id));
      return {};
    });
    return saved?.config.text;
  }

  /**
   * Returns the image from the store, and enters it in the catalog. Its names are checked against digests that this
   * manager has computed itself. Throws ARCHIVE_UNREADABLE, LAYER_MISSING, IMAGE_NOT_AS_NAMED.
   */
  assemble(names: readonly ImageName[], config: string, { isTrusted }: { isTrusted: boolean }): StoredImage {
    const layers = this.layersOf(stackOf(names[0]?.name ?? ''), config);
    let proven: string[] | undefined;
    const digests = (): string[] => (proven ??= provenDigests({ names: [], config: { text: config }, layers }));
    for (const { name, variants = null } of names) checkBuiltName(name, { digests, variants, isTrusted });
    const image = { names: names.map(({ name }) => fullName(name)), config, layers };
    const imageIds = idsOf(image);
    for (const id of imageIds) this.#remember(id, config);
    for (const { name } of names) this.options.catalog.add({ name, config, ids: imageIds });
    return image;
  }

  /** Returns the lowest `count` layers of an image, or all. Throws ARCHIVE_UNREADABLE, LAYER_MISSING. */
  layersOf(stack: string, config: string, count?: number): StoredLayer[] {
    const ids = layersIn(config);
    if (!ids) throw swarmError('ARCHIVE_UNREADABLE', { why: 'the configuration of the image is invalid' });
    return ids.slice(0, count).map((id) => {
      const layer = this.options.layers.find(stack, id);
      if (!layer) throw swarmError('LAYER_MISSING', { layer: id.slice(0, 100) });
      return layer;
    });
  }

  load(nodeId: string, image: StoredImage, signal: AbortSignal): Promise<void> {
    return this.#loadIf(() => true, nodeId, image, signal);
  }

  /** Loads a partial image, unless the node has its layers, or is too old to remove it afterwards. */
  preload(nodeId: string, image: StoredImage, signal: AbortSignal): Promise<void> {
    const isDue = ({ present, partial }: PresentLayers): boolean =>
      partial !== undefined && present < image.layers.length;
    return this.#loadIf(isDue, nodeId, image, signal);
  }

  #loadIf(
    isDue: (found: PresentLayers) => boolean,
    nodeId: string,
    image: StoredImage,
    signal: AbortSignal,
  ): Promise<void> {
    const { callNode, log } = this.options;
    return this.on(nodeId, signal, async (node) => {
      const found = await node.layers({ layers: image.layers.map(({ bytes }) => bytes) });
      if (!isDue(found)) return;
      await this.#send(nodeId, node, image, found.present);
      if (!found.partial?.length) return;
      await callNode(nodeId, 'image-remove-partial', { names: found.partial }, { signal }).catch((error: unknown) =>
        log.info({ node: nodeId, reason: messageOf(error) }, 'a partial image stays until old builds are removed'),
      );
    });
  }

  /** Sends the layers that the node lacks, and all if its engine does not accept that. */
  async #send(nodeId: string, node: NodeImages, image: StoredImage, present: number): Promise<void> {
    const { layers, log } = this.options;
    const [name = ''] = image.names;
    const archiveOf = (sent: readonly StoredLayer[]) => layeredArchive(image, sent, (layer) => layers.read(layer));
    const send = (sent: readonly StoredLayer[]) => node.load(name, archiveOf(sent), { isChecked: true });
    try {
      if (!isIncomplete(await send(image.layers.slice(present)))) return;
      // containerd knows a layer by its compressed bytes. It has the lower ones in another form, as from a registry.
      if (!isIncomplete(await send(image.layers.slice(0, present)))) return;
    } catch (error) {
      if (present === 0 || !isRefusal(error)) throw error;
      log.info({ image: name, node: nodeId, reason: messageOf(error) }, 'an engine needs all layers of an image');
    }
    await send(image.layers);
  }

  #remember(imageId: string, config: string): void {
    if (config.length > limits.image_config_kept_bytes_max) return;
    this.#configs.delete(imageId);
    this.#configs.set(imageId, config);
    const [oldest = ''] = this.#configs.keys();
    if (this.#configs.size > limits.image_contents_max) this.#configs.delete(oldest);
  }
}

const isRefusal = (error: unknown): boolean =>
  error instanceof EngineFailure || hasCode(error, 'ENGINE_REFUSED') || hasCode(error, 'IMAGE_NOT_FOUND');
