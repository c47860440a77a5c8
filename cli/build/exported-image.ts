/**
 * Reads the configuration and the layers of an image in the local engine: directly from the engine's image store on
 * disk, or else from an export of the whole image (`docker save`). Layers are buffered in a temporary file, the spool.
 * To avoid a second export, the first read spools all layers that no earlier command has seen, since these are nearly
 * always the layers that the cluster lacks.
 */
import type { Readable } from 'node:stream';
import { text as readText } from 'node:stream/consumers';
import { readImageArchive } from '../../engine/images/archive.js';
import {
  computeDigestFromParts,
  EMPTY_LAYER,
  computeLayerFilesDigest,
  type ImageArchivePart,
} from '../../engine/images/content-digest.js';
import { must } from '../../lib/assert.js';
import { swarmError } from '../../lib/errors.js';
import type { Io } from '../app.js';
import { LayerCache } from './layer-cache.js';
import { FileSpool, type SpooledFile } from './spool.js';
import type { ImageConfig, ImageReadResult, LayerReadRequest } from './store/read-store.js';

export interface ExportTools {
  /**
   * Results of earlier commands. The table `'files'` maps a layer's diff id to the digest of its files. The table
   * `'id'` maps a layer's path in an export to its diff id.
   */
  cache: LayerCache;
  spool: FileSpool;
}

/**
 * Runs `work` with a layer cache and a spool file. The layers of exported images can be read until `work` has finished.
 */
export async function withExportTools<Result>(
  env: Io['env'],
  work: (tools: ExportTools) => Promise<Result>,
): Promise<Result> {
  const tools = { cache: await LayerCache.open(env), spool: new FileSpool() };
  try {
    return await work(tools);
  } finally {
    await Promise.all([tools.cache.save(), tools.spool.close()]);
  }
}

/** Reads layers directly from the engine's image store. Resolves to undefined if the image must be exported. */
export type ImageStoreReader = (request: LayerReadRequest) => Promise<ImageReadResult | undefined>;

/** All methods throw ARCHIVE_UNREADABLE, FILE_UNWRITABLE, and errors of the local engine. */
export class ExportedImage {
  /** Returns an archive of the whole image, as `docker save` does. */
  readonly openArchive: () => Promise<Readable>;
  readonly #tools: ExportTools;
  #readImageStore: ImageStoreReader | undefined;
  #config: ImageConfig | undefined;
  /** The layers that have been read, keyed by diff id. */
  readonly #layers = new Map<string, SpooledFile>();

  constructor(tools: ExportTools, openArchive: () => Promise<Readable>, readStore?: ImageStoreReader) {
    this.#readImageStore = readStore;
    this.#tools = tools;
    this.openArchive = openArchive;
  }

  async readConfig(): Promise<ImageConfig> {
    return this.#config ?? this.#read(() => false);
  }

  /** Returns these layers keyed by diff id, each as the engine stores it: plain or compressed. */
  async readLayers(ids: readonly string[]): Promise<Map<string, SpooledFile>> {
    const isMissing = (id: string): boolean => ids.includes(id) && !this.#layers.has(id);
    if (ids.some(isMissing)) await this.#read(isMissing);
    return new Map(ids.map((id) => [id, must(this.#layers.get(id), `layer ${id} of the image`)]));
  }

  /** Returns the digest of the image's content. Reads only the layers whose digests are not in the layer cache. */
  async computeDigest(): Promise<string> {
    const { text, layers } = await this.#read((id) => this.#tools.cache.get('files', id) === undefined);
    const parts: ImageArchivePart[] = [];
    for (const id of layers) parts.push(await this.#getLayerContent(id));
    return computeDigestFromParts(text, parts);
  }

  async #getLayerContent(id: string): Promise<ImageArchivePart> {
    const { cache } = this.#tools;
    const filesDigest =
      cache.get('files', id) ??
      (await computeLayerFilesDigest(must(this.#layers.get(id), `layer ${id} of the image`).read()));
    if (filesDigest === undefined) return {};
    // Do not cache the digest of the empty layer, since it depends on whether the engine compresses that layer.
    if (id !== EMPTY_LAYER) cache.set('files', id, filesDigest);
    return { files: filesDigest };
  }

  async #read(isWanted: LayerReadRequest['isWanted']): Promise<ImageConfig> {
    const fromImageStore = await this.#readImageStore?.({ isWanted, spool: this.#tools.spool });
    if (!fromImageStore) this.#readImageStore = undefined;
    const { config, layers } = fromImageStore ?? (await this.#export(isWanted));
    for (const [id, layer] of layers) this.#layers.set(id, layer);
    return (this.#config = config);
  }

  /**
   * Exports the image. Spools the wanted layers, and also the files that cannot be identified yet, since the archive's
   * list of layers comes last.
   */
  async #export(isWanted: LayerReadRequest['isWanted']): Promise<ImageReadResult> {
    const { cache, spool } = this.#tools;
    const [image, ...otherImages] = await readImageArchive(await this.openArchive(), async (file) => {
      const id = cache.get('id', file.name);
      return { path: file.name, kept: id === undefined || isWanted(id) ? await spool.add(file.content) : undefined };
    });
    if (!image?.config.kept || otherImages.length > 0)
      throw swarmError('ARCHIVE_UNREADABLE', { why: 'it does not have the configuration of exactly one image' });
    const text = await readText(image.config.kept.read());
    const { rootfs } = JSON.parse(text) as { rootfs?: { diff_ids?: string[] | null } };
    const layers = rootfs?.diff_ids ?? [];
    if (layers.length !== image.layers.length)
      throw swarmError('ARCHIVE_UNREADABLE', { why: 'it does not have all layers of the image' });
    const spooledLayers = new Map<string, SpooledFile>();
    for (const [index, { path, kept }] of image.layers.entries()) {
      const id = must(layers[index], 'a diff id');
      cache.set('id', path, id);
      if (kept) spooledLayers.set(id, kept);
    }
    return { config: { text, layers }, layers: spooledLayers };
  }
}
