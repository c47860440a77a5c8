/**
 * Sends an image to nodes. The layers that the manager lacks are uploaded once, and the manager distributes them. If
 * that is not possible, each node gets the whole image from this machine.
 */
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { GZIP } from '../../engine/archives/peek.js';
import { EngineFailure } from '../../engine/client.js';
import { must } from '../../lib/assert.js';
import { messageOf, swarmError } from '../../lib/errors.js';
import { counted } from '../../lib/format.js';
import { limits } from '../../lib/limits.js';
import type { ImageName } from '../../model/image/layers.js';
import type { App } from '../app.js';
import { ClusterLayers, isWithoutRoom } from '../containers/cluster-layers.js';
import type { NodeSpot } from '../containers/node-engines.js';
import { NodeImages } from '../containers/node-images.js';
import { UploadProgress } from '../progress/upload.js';
import type { ExportedImage } from './exported-image.js';
import { Preloader } from './preloader.js';
import type { Spooled } from './spool.js';

/** The size of Node.js's thread pool. A single compression thread would be slower than a fast network. */
const AHEAD = 4;

/** An image for one platform, and the nodes that lack it. */
export interface Shipment {
  image: ExportedImage;
  names: readonly [ImageName, ...ImageName[]];
  nodes: readonly NodeSpot[];
  /** The ids of the image's layers, if they are known without an export. */
  layers: readonly string[] | undefined;
  /** The approximate size of the image's archive, in bytes. */
  size: number;
  /** Returns an archive of the whole image, tagged with these names. */
  whole(names: string[]): Promise<Readable>;
}

export interface Arrival {
  node: NodeSpot;
  /** Set if the node did not get the image. */
  error?: Error;
}

/** RFC 8878. Node.js 20 cannot decompress zstd. */
const ZSTD = Buffer.from([0x28, 0xb5, 0x2f, 0xfd]);

export class Sender {
  readonly nodeImages: NodeImages;
  readonly #cluster: ClusterLayers;
  readonly #io: App['io'];
  readonly #quiet: boolean;

  constructor(app: App, { quiet }: { quiet: boolean }) {
    this.nodeImages = new NodeImages(app);
    this.#cluster = new ClusterLayers(app);
    this.#io = app.io;
    this.#quiet = quiet;
  }

  /**
   * Yields a result for each node, when the node has the image or has failed. Throws UPLOAD_BROKEN, and the manager's
   * errors.
   */
  async *send(shipment: Shipment): AsyncGenerator<Arrival> {
    const waiting = new Map(shipment.nodes.map((node) => [node.nodeId, node]));
    try {
      if (await this.#sendLayers(shipment)) {
        const { names, image } = shipment;
        const load = { names, config: (await image.config()).text, nodes: [...waiting.keys()] };
        for await (const { node: id, error } of this.#cluster.load(load)) {
          yield { node: must(waiting.get(id), `node ${id}`), ...(error !== undefined && { error: new Error(error) }) };
          waiting.delete(id);
        }
      }
    } catch (error) {
      if (!isWithoutRoom(error)) throw error;
      this.#io.err(`Warning: each node gets the whole image from this machine, because ${messageOf(error)}\n`);
    }
    for (const node of waiting.values())
      yield await this.#sendWhole(shipment, node).then(
        () => ({ node }),
        (error: Error) => ({ node, error }),
      );
  }

  /** Uploads the layers that the manager lacks. Returns false if the manager cannot accept layers. */
  async #sendLayers({ image, names: [{ name }], nodes, layers }: Shipment): Promise<boolean> {
    const missing = await this.#cluster.missing({ image: name, layers: layers ?? (await image.config()).layers });
    if (!missing) return false;
    if (missing.length === 0) return true;
    const files = await image.layers(missing);
    for (const file of files.values()) if (await beginsWith(file, ZSTD)) return false;
    const size = [...files.values()].reduce((sum, file) => sum + file.size, 0);
    const config = await image.config();
    const preloader = new Preloader(this.#cluster, {
      image: name,
      config: config.text,
      nodes: nodes.map(({ nodeId }) => nodeId),
    });
    const progress = new UploadProgress(this.#io, { what: counted(files.size, 'layer'), size, quiet: this.#quiet });
    let [kept, left] = [0, size];
    try {
      // Layers are sent one at a time from the lowest, so that an interrupted upload has completed as many as possible.
      for (const [id, file] of files) {
        if (left >= limits.preload_bytes_min) preloader.offer(config.layers.indexOf(id));
        await this.#cluster.send(name, id, Readable.from(piecesOf(file, progress), { objectMode: false }));
        kept++;
        left -= file.size;
      }
    } catch (cause) {
      progress.end();
      preloader.cancel();
      if (cause instanceof EngineFailure) throw cause;
      throw swarmError('UPLOAD_BROKEN', { kept, all: counted(files.size, 'layer'), why: messageOf(cause) }, { cause });
    }
    const sent = progress.end();
    if (!this.#quiet) this.#io.err(`Sent ${sent}\n`);
    await preloader.finish();
    return true;
  }

  async #sendWhole(shipment: Shipment, node: NodeSpot): Promise<void> {
    // One request can carry only one `variants` value, so names are grouped by that value.
    for (const variants of new Set(shipment.names.map((one) => one.variants))) {
      const archive = await shipment.whole(
        shipment.names.flatMap((one) => (one.variants === variants ? one.name : [])),
      );
      const what = `the whole image to ${node.name}`;
      const progress = new UploadProgress(this.#io, { what, size: shipment.size, quiet: this.#quiet });
      archive.on('data', (piece: Buffer) => progress.count(piece.length));
      await this.nodeImages.load(node, archive, variants).finally(() => progress.end());
    }
  }
}

const beginsWith = async (file: Spooled, magic: Buffer): Promise<boolean> =>
  magic.equals(await buffer(file.read(magic.length)));

/** Yields the layer gzip-compressed, and reports the progress. */
async function* piecesOf(file: Spooled, progress: UploadProgress): AsyncGenerator<Buffer> {
  for await (const { bytes, share } of (await beginsWith(file, GZIP)) ? asItIs(file) : gzipped(file.read())) {
    yield bytes;
    progress.count(bytes.length, share);
  }
}

async function* asItIs(file: Spooled): AsyncGenerator<Piece> {
  for await (const bytes of file.read()) yield { bytes, share: bytes.length };
}

const compress = promisify(gzip);
/** Compared with zlib's default of 6, this level saves at least a fifth of the time, and sends less than 1% more. */
const LEVEL = 5;

/** A chunk of a layer as it is sent, and the number of the layer's original bytes that the chunk covers. */
interface Piece {
  bytes: Buffer;
  share: number;
}

/** Compresses chunks in parallel. Each chunk becomes a member of one gzip file (RFC 1952, 2.2). */
async function* gzipped(pieces: AsyncIterable<Buffer>): AsyncGenerator<Piece> {
  const begun: Promise<Piece>[] = [];
  for await (const piece of pieces) {
    const compressed = compress(piece, { level: LEVEL, chunkSize: piece.length + 1024 });
    begun.push(compressed.then((bytes) => ({ bytes, share: piece.length })));
    if (begun.length >= AHEAD) yield* begun.splice(0, 1);
  }
  yield* begun;
}
