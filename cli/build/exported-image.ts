/**
 * Reads the configuration and the layers of an image in the local engine: directly from the engine's image store
 * (store/), or else from an export of the whole image. The first read takes all layers that are not in the layer cache,
 * which are nearly always the layers that the cluster lacks.
 */
import type { Readable } from 'node:stream';
import { text as textOf } from 'node:stream/consumers';
import { readImageArchive } from '../../engine/images/archive.js';
import { digestOfParts, EMPTY_LAYER, filesOfLayer, type ContentPart } from '../../engine/images/content-digest.js';
import { must } from '../../lib/assert.js';
import { swarmError } from '../../lib/errors.js';
import type { Io } from '../app.js';
import { LayerCache } from './layer-cache.js';
import { Spool, type Spooled } from './spool.js';
import type { ImageConfig, Reading, ReadRequest } from './store/read-store.js';

export interface ExportTools {
  cache: LayerCache;
  spool: Spool;
}

/**
 * Runs `work` with a layer cache and a spool file. The layers of exported images can be read until `work` has finished.
 */
export async function withExportTools<Result>(
  env: Io['env'],
  work: (tools: ExportTools) => Promise<Result>,
): Promise<Result> {
  const tools = { cache: await LayerCache.open(env), spool: new Spool() };
  try {
    return await work(tools);
  } finally {
    await Promise.all([tools.cache.store(), tools.spool.close()]);
  }
}

/** Resolves to undefined if the image must be exported. */
export type ReadStore = (request: ReadRequest) => Promise<Reading | undefined>;

/** All methods throw ARCHIVE_UNREADABLE, FILE_UNWRITABLE, and errors of the local engine. */
export class ExportedImage {
  /** Returns an archive of the whole image, as `docker save` does. */
  readonly archive: () => Promise<Readable>;
  readonly #tools: ExportTools;
  #readStore: ReadStore | undefined;
  #config: ImageConfig | undefined;
  /** The layers that have been read, keyed by diff id. */
  readonly #layers = new Map<string, Spooled>();

  constructor(tools: ExportTools, archive: () => Promise<Readable>, readStore?: ReadStore) {
    this.#readStore = readStore;
    this.#tools = tools;
    this.archive = archive;
  }

  async config(): Promise<ImageConfig> {
    return this.#config ?? this.#read(() => false);
  }

  /** Returns these layers keyed by diff id, each as the engine stores it: plain or compressed. */
  async layers(ids: readonly string[]): Promise<Map<string, Spooled>> {
    const isMissing = (id: string): boolean => ids.includes(id) && !this.#layers.has(id);
    if (ids.some(isMissing)) await this.#read(isMissing);
    return new Map(ids.map((id) => [id, must(this.#layers.get(id), `layer ${id} of the image`)]));
  }

  /** Returns the digest of the image's content. Reads only the layers whose digests are not in the layer cache. */
  async digest(): Promise<string> {
    const { text, layers } = await this.#read((id) => this.#tools.cache.get('files', id) === undefined);
    const parts: ContentPart[] = [];
    for (const id of layers) parts.push(await this.#contentOf(id));
    return digestOfParts(text, parts);
  }

  async #contentOf(id: string): Promise<ContentPart> {
    const { cache } = this.#tools;
    const files =
      cache.get('files', id) ?? (await filesOfLayer(must(this.#layers.get(id), `layer ${id} of the image`).read()));
    if (files === undefined) return {};
    // The digest of the empty layer depends on whether the engine compresses it.
    if (id !== EMPTY_LAYER) cache.set('files', id, files);
    return { files };
  }

  async #read(isWanted: ReadRequest['isWanted']): Promise<ImageConfig> {
    const stored = await this.#readStore?.({ isWanted, spool: this.#tools.spool });
    if (!stored) this.#readStore = undefined;
    const { config, layers } = stored ?? (await this.#export(isWanted));
    for (const [id, layer] of layers) this.#layers.set(id, layer);
    return (this.#config = config);
  }

  /**
   * Exports the image. Spools the wanted layers, and also the files that cannot be identified yet, since the archive's
   * list of layers comes last.
   */
  async #export(isWanted: ReadRequest['isWanted']): Promise<Reading> {
    const { cache, spool } = this.#tools;
    const [image, ...more] = await readImageArchive(await this.archive(), async (file) => {
      const id = cache.get('id', file.name);
      return { path: file.name, kept: id === undefined || isWanted(id) ? await spool.add(file.content) : undefined };
    });
    if (!image?.config.kept || more.length > 0)
      throw swarmError('ARCHIVE_UNREADABLE', { why: 'it does not have the configuration of exactly one image' });
    const text = await textOf(image.config.kept.read());
    const { rootfs } = JSON.parse(text) as { rootfs?: { diff_ids?: string[] | null } };
    const layers = rootfs?.diff_ids ?? [];
    if (layers.length !== image.layers.length)
      throw swarmError('ARCHIVE_UNREADABLE', { why: 'it does not have all layers of the image' });
    const files = new Map<string, Spooled>();
    for (const [index, { path, kept }] of image.layers.entries()) {
      const id = must(layers[index], 'a diff id');
      cache.set('id', path, id);
      if (kept) files.set(id, kept);
    }
    return { config: { text, layers }, layers: files };
  }
}
