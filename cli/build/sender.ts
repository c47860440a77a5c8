/**
 * Sends an image that was built on this machine to the nodes that need it. The layers that the manager lacks are
 * uploaded once, and the manager distributes them. If that is not possible, each node gets the whole image from this
 * machine.
 */
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { GZIP_MAGIC } from '../../engine/archives/peek.js';
import { EngineFailure } from '../../engine/client.js';
import { must } from '../../lib/assert.js';
import { getErrorMessage, swarmError } from '../../lib/errors.js';
import { formatCount } from '../../lib/format.js';
import { limits } from '../../lib/limits.js';
import type { ImageName } from '../../model/image/layers.js';
import type { App } from '../app.js';
import { LayersClient, isLayerStorageError } from '../containers/cluster-layers.js';
import type { NodeTarget } from '../containers/node-engines.js';
import { EngineImageClient } from '../containers/node-images.js';
import { UploadProgress } from '../progress/upload.js';
import type { ExportedImage } from './exported-image.js';
import { LayerPreloader } from './preloader.js';
import type { SpooledFile } from './spool.js';
import { createWarning } from '../../model/warnings/warning.js';
import { printWarning } from '../render/warning.js';

/** The size of Node.js's thread pool. A single compression thread would be slower than a fast network. */
const PARALLEL_COMPRESSIONS = 4;

/** An image for one platform, and the nodes that lack it. */
export interface ImageTransfer {
  image: ExportedImage;
  names: readonly [ImageName, ...ImageName[]];
  nodes: readonly NodeTarget[];
  /** The ids of the image's layers, if they are known without an export. */
  layers: readonly string[] | undefined;
  /** The approximate size of the image's archive, in bytes. */
  size: number;
  /** Returns an archive of the whole image, tagged with these names. */
  openArchive(names: string[]): Promise<Readable>;
}

export interface ImageTransferResult {
  node: NodeTarget;
  /** Set if the node did not get the image. */
  error?: Error;
}

/**
 * The first bytes of a zstd file (RFC 8878). An image with such a layer is sent whole: managers store only gzip, and
 * Node.js 26.1 silently decompresses only the first of several frames.
 */
const ZSTD_MAGIC = Buffer.from([0x28, 0xb5, 0x2f, 0xfd]);

export class ImageSender {
  readonly nodeImages: EngineImageClient;
  readonly #managerLayers: LayersClient;
  readonly #io: App['io'];
  readonly #quiet: boolean;

  constructor(app: App, { quiet }: { quiet: boolean }) {
    this.nodeImages = new EngineImageClient(app);
    this.#managerLayers = new LayersClient(app);
    this.#io = app.io;
    this.#quiet = quiet;
  }

  /**
   * Yields a result for each node, when the node has the image or has failed. Throws UPLOAD_BROKEN, and the manager's
   * errors.
   */
  async *send(transfer: ImageTransfer): AsyncGenerator<ImageTransferResult> {
    const pendingNodes = new Map(transfer.nodes.map((node) => [node.nodeId, node]));
    try {
      if (await this.#sendLayers(transfer)) {
        const { names, image } = transfer;
        const load = { names, config: (await image.readConfig()).text, nodes: [...pendingNodes.keys()] };
        for await (const { node: id, error } of this.#managerLayers.load(load)) {
          yield {
            node: must(pendingNodes.get(id), `node ${id}`),
            ...(error !== undefined && { error: new Error(error) }),
          };
          pendingNodes.delete(id);
        }
      }
    } catch (error) {
      if (!isLayerStorageError(error)) throw error;
      printWarning(
        this.#io,
        createWarning(
          'layers_not_stored',
          `each node gets the whole image from this machine, because ${getErrorMessage(error)}`,
        ),
      );
    }
    for (const node of pendingNodes.values())
      yield await this.#sendWholeImage(transfer, node).then(
        () => ({ node }),
        (error: Error) => ({ node, error }),
      );
  }

  /**
   * Uploads the layers that the manager lacks. Returns false if the image must be sent whole instead, since a layer is
   * compressed with zstd.
   */
  async #sendLayers({ image, names: [{ name }], nodes, layers }: ImageTransfer): Promise<boolean> {
    const missing = await this.#managerLayers.listMissing({
      image: name,
      layers: layers ?? (await image.readConfig()).layers,
    });
    if (missing.length === 0) return true;
    const files = await image.readLayers(missing);
    for (const file of files.values()) if (await hasMagic(file, ZSTD_MAGIC)) return false;
    const size = [...files.values()].reduce((sum, file) => sum + file.size, 0);
    const config = await image.readConfig();
    /** Has the nodes load the finished layers while the next ones are uploaded. */
    const preloader = new LayerPreloader(this.#managerLayers, {
      image: name,
      config: config.text,
      nodes: nodes.map(({ nodeId }) => nodeId),
    });
    const progress = new UploadProgress(this.#io, {
      subject: formatCount(files.size, 'layer'),
      size,
      quiet: this.#quiet,
    });
    let [sentLayers, remainingBytes] = [0, size];
    try {
      // Layers are sent one at a time from the lowest, so that an interrupted upload has completed as many as possible.
      for (const [id, file] of files) {
        if (remainingBytes >= limits.preload_bytes_min) preloader.offer(config.layers.indexOf(id));
        await this.#managerLayers.send(
          name,
          id,
          Readable.from(readGzippedLayer(file, progress), { objectMode: false }),
        );
        sentLayers++;
        remainingBytes -= file.size;
      }
    } catch (cause) {
      progress.end();
      preloader.cancel();
      if (cause instanceof EngineFailure) throw cause;
      throw swarmError(
        'UPLOAD_BROKEN',
        { kept: sentLayers, all: formatCount(files.size, 'layer'), why: getErrorMessage(cause) },
        { cause },
      );
    }
    const sent = progress.end();
    if (!this.#quiet) this.#io.err(`Sent ${sent}\n`);
    await preloader.finish();
    return true;
  }

  async #sendWholeImage(transfer: ImageTransfer, node: NodeTarget): Promise<void> {
    // `variants` is set for the name of a multi-platform image, and lists the image names of its single platforms. One
    // request can carry only one such list, so each distinct list gets its own request.
    for (const variants of new Set(transfer.names.map((entry) => entry.variants))) {
      const archive = await transfer.openArchive(
        transfer.names.flatMap((entry) => (entry.variants === variants ? entry.name : [])),
      );
      const subject = `the whole image to ${node.name}`;
      const progress = new UploadProgress(this.#io, { subject, size: transfer.size, quiet: this.#quiet });
      archive.on('data', (chunk: Buffer) => progress.count(chunk.length));
      await this.nodeImages.load(node, archive, variants).finally(() => progress.end());
    }
  }
}

const hasMagic = async (file: SpooledFile, magic: Buffer): Promise<boolean> =>
  magic.equals(await buffer(file.read(magic.length)));

/** Yields the layer gzip-compressed, and reports the progress. */
async function* readGzippedLayer(file: SpooledFile, progress: UploadProgress): AsyncGenerator<Buffer> {
  for await (const { bytes, sourceBytes } of (await hasMagic(file, GZIP_MAGIC))
    ? readUnchanged(file)
    : gzipInParallel(file.read())) {
    yield bytes;
    progress.count(bytes.length, sourceBytes);
  }
}

async function* readUnchanged(file: SpooledFile): AsyncGenerator<UploadChunk> {
  for await (const bytes of file.read()) yield { bytes, sourceBytes: bytes.length };
}

const compress = promisify(gzip);
/** Compared with zlib's default of 6, this level saves at least a fifth of the time, and sends less than 1% more. */
const GZIP_LEVEL = 5;

/** A chunk of a layer as it is sent, and the number of the layer's original bytes that the chunk covers. */
interface UploadChunk {
  bytes: Buffer;
  sourceBytes: number;
}

/** Compresses chunks in parallel. Each chunk becomes a member of one gzip file (RFC 1952, 2.2). */
async function* gzipInParallel(chunks: AsyncIterable<Buffer>): AsyncGenerator<UploadChunk> {
  const inFlight: Promise<UploadChunk>[] = [];
  for await (const chunk of chunks) {
    const compressed = compress(chunk, { level: GZIP_LEVEL, chunkSize: chunk.length + 1024 });
    inFlight.push(compressed.then((bytes) => ({ bytes, sourceBytes: chunk.length })));
    if (inFlight.length >= PARALLEL_COMPRESSIONS) yield* inFlight.splice(0, 1);
  }
  yield* inFlight;
}
