/** A client for the images in a node's engine, which a manager reaches through a tunnel. */
import type { IncomingMessage } from 'node:http';
import { Readable } from 'node:stream';
import { EngineFailure, type EngineClient, type UrlQuery } from '../../../engine/client.js';
import { checkImageLoaded, type InspectedImage } from '../../../engine/images/platforms.js';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import type { TaskContainerAccess } from '../../../model/cluster-api.js';
import type { NodeCallRequest, NodeCallResult } from '../../../model/volume/calls/calls.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import { createNodeEngineClient, pingNode } from '../../access/tunnels/node-engine.js';
import type { TransferPacer } from '../../access/tunnels/pacer.js';

/**
 * `dial` opens a tunnel, `callNode` makes a remote call to a node's agent, and `pacer` slows uploads down so that they
 * delay no raft messages or heartbeats.
 */
export interface NodeAccess {
  dial: TaskContainerAccess['dial'];
  callNode: CallNode;
  pacer: TransferPacer;
}

export type InspectedNodeImage = InspectedImage & { Id?: string; Size?: number };

/** All methods reject with any error of the node or of the connection to it, and when the signal is aborted. */
export class NodeImageClient {
  readonly #engine: EngineClient;
  readonly #pacer: TransferPacer;
  readonly #signal: AbortSignal;
  readonly #queryLayers: (request: NodeCallRequest<'image-layers'>) => Promise<NodeCallResult<'image-layers'>>;

  /** Connects to the node, calls `use`, and then closes the connection. */
  static async withConnection<T>(
    { dial, callNode, pacer }: NodeAccess,
    nodeId: string,
    signal: AbortSignal,
    use: (node: NodeImageClient) => Promise<T>,
  ): Promise<T> {
    const { engine, close } = createNodeEngineClient(() => dial(nodeId, signal));
    const queryLayers = (request: NodeCallRequest<'image-layers'>) =>
      callNode(nodeId, 'image-layers', request, { signal });
    return use(new NodeImageClient(engine, pacer, signal, queryLayers)).finally(close);
  }

  private constructor(
    engine: EngineClient,
    pacer: TransferPacer,
    signal: AbortSignal,
    queryLayers: (request: NodeCallRequest<'image-layers'>) => Promise<NodeCallResult<'image-layers'>>,
  ) {
    this.#engine = engine;
    this.#pacer = pacer;
    this.#signal = signal;
    this.#queryLayers = queryLayers;
  }

  /** Returns undefined if the node has no such image. */
  async inspect(image: string): Promise<InspectedNodeImage | undefined> {
    try {
      const request = { query: { manifests: 1 }, signal: this.#signal };
      const response = await this.#engine.stream('GET', `${toImagePath(image)}/json`, request);
      return JSON.parse(await readText(response)) as InspectedNodeImage;
    } catch (error) {
      if (error instanceof EngineFailure && error.statusCode === 404) return undefined;
      throw error;
    }
  }

  /** Returns how many of the lowest layers the node has. */
  findPresentLayers(request: NodeCallRequest<'image-layers'>): Promise<NodeCallResult<'image-layers'>> {
    return this.#queryLayers(request);
  }

  /** `image` is an id, or a name with a tag. Without a tag, the engine would send the images of all tags. */
  save(image: string, query: UrlQuery = {}): Promise<Readable> {
    return this.#engine.stream('GET', `${toImagePath(image)}/get`, { query, signal: this.#signal });
  }

  /**
   * Loads an archive, and returns what the engine then has under the name `image`. `isChecked` means that this manager
   * has verified that the archive's file names (digests) match their content, so the node need not unpack the layers to
   * do so. Throws ENGINE_REFUSED, IMAGE_NOT_FOUND.
   */
  async load(image: string, archive: Readable, { isChecked = false } = {}): Promise<InspectedNodeImage> {
    const headers = { 'Content-Type': 'application/x-tar' };
    const upload = Readable.from(
      this.#pacer.pace(archive, () => pingNode(this.#engine, this.#signal)),
      { objectMode: false },
    );
    archive.on('error', (error) => upload.destroy(error));
    upload.on('error', () => undefined); // the stream may fail before it is read
    try {
      const request = { query: { quiet: 1, checked: isChecked }, headers, upload, signal: this.#signal };
      checkImageLoaded(await readText(await this.#engine.stream('POST', '/images/load', request)));
    } catch (error) {
      throw upload.errored ?? error;
    } finally {
      upload.destroy();
      archive.destroy();
    }
    const loaded = await this.inspect(image);
    if (loaded) return loaded;
    throw swarmError('IMAGE_NOT_FOUND', { image, detail: 'the engine does not have it after loading it' });
  }
}

const toImagePath = (image: string): string => `/images/${encodeURIComponent(image)}`;

async function readText(response: IncomingMessage): Promise<string> {
  let text = '';
  for await (const chunk of response.setEncoding('utf8')) {
    text += String(chunk);
    if (text.length > limits.image_answer_bytes_max)
      throw swarmError('ENGINE_REFUSED', { action: 'reading the answer of the node', detail: 'it is too long' });
  }
  return text;
}
