/**
 * Transfers image layers between this manager's layer store and the engines of nodes. Used by uploads and by the image
 * distributor. The layer store is a disk cache of layers, kept separately for each stack; a stored layer's `bytes` is
 * its id, the digest of its uncompressed tar. The catalog stores the images' configurations.
 */
import type { UrlQuery } from '../../../engine/client.js';
import { pipeline } from 'node:stream';
import { createGzip } from 'node:zlib';
import { EngineFailure } from '../../../engine/client.js';
import { isImageIncomplete } from '../../../engine/images/platforms.js';
import { readImageArchive } from '../../../engine/images/archive.js';
import {
  createContentReader,
  parseLayerIds,
  listPossibleContentDigests,
} from '../../../engine/images/content-digest.js';
import { detectFileFormat, ZLIB_CHUNK_BYTES } from '../../../engine/images/layer-digests.js';
import { computeImageIds, createLayeredArchive, type LayeredImage } from '../../../engine/images/layered-archive.js';
import { countBytes } from '../../../lib/count-bytes.js';
import { hasCode, getErrorMessage, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import type { Log } from '../../../lib/log.js';
import { parseBuiltImageStack, checkBuiltName } from '../../../model/image/built.js';
import type { ImageName } from '../../../model/image/layers.js';
import { toFullImageName } from '../../../model/image/reference.js';
import type { NodeCallResult } from '../../../model/volume/calls/calls.js';
import type { ImageCatalog } from './catalog.js';
import type { LayerStore, StoredLayer } from './layer-store.js';
import { NodeImageClient, type InspectedNodeImage, type NodeAccess } from './node-image-client.js';

export interface SupplyOptions extends NodeAccess {
  layers: LayerStore;
  catalog: ImageCatalog;
  /** The id of this manager's node. */
  nodeId: string;
  log: Log;
}

export type StoredImage = LayeredImage<StoredLayer>;
/**
 * A node's answer. `present`: how many of an image's lowest layers it has. `partial`: the names of its images that only
 * hold the layers of an unfinished upload, and can be removed after the load.
 */
type PresentLayers = NodeCallResult<'image-layers'>;

interface ReadOptions {
  query?: UrlQuery;
  /** Called with the size of each chunk of the engine's archive. */
  onBytes?: ((count: number) => void) | undefined;
}

/** Returns the stack under which the layer store keeps the image's layers, or "" if no deploy has built the image. */
export const getImageStack = (image: string): string => parseBuiltImageStack(image) ?? '';

/** Level 6 takes twice as long, and saves only a tenth of the bytes. A node or a user is waiting for the result. */
const GZIP_LEVEL = 2;

export class LayerSupply {
  readonly options: SupplyOptions;
  /**
   * Cached image configurations, by image id. An engine provides a configuration only in the archive of the whole
   * image.
   */
  readonly #configs = new Map<string, string>();

  constructor(options: SupplyOptions) {
    this.options = options;
  }

  withNode<T>(nodeId: string, signal: AbortSignal, use: (node: NodeImageClient) => Promise<T>): Promise<T> {
    return NodeImageClient.withConnection(this.options, nodeId, signal, use);
  }

  /** Returns the ids of the layers that the layer store lacks, without duplicates. */
  listMissingLayers(stack: string, ids: readonly string[]): string[] {
    return [...new Set(ids)].filter((id) => !this.options.layers.find(stack, id));
  }

  /** Returns the configuration of an image that was recently loaded or read. */
  findConfig(imageId: string): string | undefined {
    return this.#configs.get(imageId);
  }

  /**
   * Reads an image from a manager's engine, stores its `wanted` layers, and caches its configuration. Throws
   * LAYERS_NO_ROOM.
   */
  async fetch(
    source: NodeImageClient,
    imageId: string,
    stack: string,
    wanted: readonly string[],
    onBytes?: ReadOptions['onBytes'],
  ): Promise<void> {
    const config = await this.read(source, imageId, stack, wanted, { onBytes });
    if (config !== undefined) this.#cacheConfig(imageId, config);
  }

  /**
   * Reads an image from any node, and stores its `wanted` layers under the digests of their actual content. Returns the
   * configuration, which is not verified.
   */
  async read(
    source: NodeImageClient,
    image: string,
    stack: string,
    wanted: readonly string[],
    { query = {}, onBytes }: ReadOptions = {},
  ): Promise<string | undefined> {
    const readNonLayerFile = createContentReader();
    const archive = await source.save(image, query);
    const [saved] = await readImageArchive(onBytes ? countBytes(archive, onBytes) : archive, async (file) => {
      const [kind, content] = await detectFileFormat(file);
      if (kind === 'other') return readNonLayerFile({ ...file, content });
      const [, hex] = /^blobs\/sha256\/(.*)/.exec(file.name) ?? [];
      if (kind === 'tar' && hex !== undefined && !wanted.includes(`sha256:${hex}`)) return {};
      const gzip = () => createGzip({ level: GZIP_LEVEL, chunkSize: ZLIB_CHUNK_BYTES });
      const gzipped = kind === 'gzip' ? content : pipeline(content, gzip(), () => undefined);
      await this.options.layers.add(stack, gzipped, (id) => wanted.includes(id));
      return {};
    });
    return saved?.config.text;
  }

  /**
   * Builds the image from stored layers, and adds it to the catalog. The name of an image that a deploy has built
   * contains a digest of its content, so the names are verified against digests that this manager has computed itself.
   * For a multi-platform image, `variants` has the image names of its single platforms. Throws ARCHIVE_UNREADABLE,
   * LAYER_MISSING, IMAGE_NOT_AS_NAMED.
   */
  assemble(names: readonly ImageName[], config: string, { isTrusted }: { isTrusted: boolean }): StoredImage {
    const layers = this.requireLayers(getImageStack(names[0]?.name ?? ''), config);
    let computedDigests: string[] | undefined;
    const digests = (): string[] =>
      (computedDigests ??= listPossibleContentDigests({ names: [], config: { text: config }, layers }));
    for (const { name, variants = null } of names) checkBuiltName(name, { digests, variants, isTrusted });
    const image = { names: names.map(({ name }) => toFullImageName(name)), config, layers };
    const imageIds = computeImageIds(image);
    for (const id of imageIds) this.#cacheConfig(id, config);
    for (const { name } of names) this.options.catalog.add({ name, config, ids: imageIds });
    return image;
  }

  /** Returns the lowest `count` layers of an image, by default all. Throws ARCHIVE_UNREADABLE, LAYER_MISSING. */
  requireLayers(stack: string, config: string, count?: number): StoredLayer[] {
    const ids = parseLayerIds(config);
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

  /** Loads a partial image (the layers of an unfinished upload), unless the node has these layers. */
  preload(nodeId: string, image: StoredImage, signal: AbortSignal): Promise<void> {
    return this.#loadIf(({ present }) => present < image.layers.length, nodeId, image, signal);
  }

  #loadIf(
    shouldLoad: (presentLayers: PresentLayers) => boolean,
    nodeId: string,
    image: StoredImage,
    signal: AbortSignal,
  ): Promise<void> {
    const { callNode, log } = this.options;
    return this.withNode(nodeId, signal, async (node) => {
      const presentLayers = await node.findPresentLayers({ layers: image.layers.map(({ bytes }) => bytes) });
      if (!shouldLoad(presentLayers)) return;
      await this.#send(nodeId, node, image, presentLayers.present);
      if (presentLayers.partial.length === 0) return;
      await callNode(nodeId, 'image-remove-partial', { names: presentLayers.partial }, { signal }).catch(
        (error: unknown) =>
          log.info(
            { node: nodeId, reason: getErrorMessage(error) },
            'a partial image stays until old builds are removed',
          ),
      );
    });
  }

  /** Sends only the layers that the node lacks. If its engine rejects that, sends all layers. */
  async #send(nodeId: string, node: NodeImageClient, image: StoredImage, presentCount: number): Promise<void> {
    const { layers, log } = this.options;
    const [name = ''] = image.names;
    const createArchive = (layersToSend: readonly StoredLayer[]) =>
      createLayeredArchive(image, layersToSend, (layer) => layers.read(layer));
    const send = (layersToSend: readonly StoredLayer[]) =>
      node.load(name, createArchive(layersToSend), { isChecked: true });
    const isComplete = async (loaded: InspectedNodeImage): Promise<boolean> => {
      const [, containerdId] = computeImageIds(image);
      if (presentCount === 0 || loaded.Manifests || loaded.Id !== containerdId) return !isImageIncomplete(loaded);
      // Before version 28, an engine shows an incomplete image like any other, but leaves it out of its list.
      const { present } = await node.findPresentLayers({ layers: image.layers.map(({ bytes }) => bytes) });
      return present === image.layers.length;
    };
    try {
      if (await isComplete(await send(image.layers.slice(presentCount)))) return;
      // The image is incomplete, because containerd identifies a layer by its compressed bytes, and has the lower
      // layers in another compression, for example from a registry. So send the lower layers too.
      if (await isComplete(await send(image.layers.slice(0, presentCount)))) return;
    } catch (error) {
      if (presentCount === 0 || !isRefusal(error)) throw error;
      log.info({ image: name, node: nodeId, reason: getErrorMessage(error) }, 'an engine needs all layers of an image');
    }
    await send(image.layers);
  }

  #cacheConfig(imageId: string, config: string): void {
    if (config.length > limits.image_config_kept_bytes_max) return;
    this.#configs.delete(imageId);
    this.#configs.set(imageId, config);
    const [oldest = ''] = this.#configs.keys();
    if (this.#configs.size > limits.image_contents_max) this.#configs.delete(oldest);
  }
}

const isRefusal = (error: unknown): boolean =>
  error instanceof EngineFailure || hasCode(error, 'ENGINE_REFUSED') || hasCode(error, 'IMAGE_NOT_FOUND');
