/**
 * The client for a manager's `/swarm/layers/…` API, which takes an image layer by layer and loads it on nodes. The
 * API's types are in model/image/layers.ts.
 */
import type { Readable } from 'node:stream';
import { EngineFailure, type EngineClient } from '../../engine/client.js';
import { userHeader } from '../../engine/places.js';
import { jsonLines } from '../../engine/streams/lines.js';
import {
  LAYERS_PATH,
  type LayersLoad,
  type LayersPreload,
  type LayersQuestion,
  type NodeLoaded,
} from '../../model/image/layers.js';
import type { App } from '../app.js';
import { userOf } from '../author.js';
import { dockerClient } from './engine.js';

/** All methods throw EngineFailure for an error response, and pass on connection errors. */
export class ClusterLayers {
  readonly #client: EngineClient;
  readonly #headers: Readonly<Record<string, string>>;

  constructor({ endpoint, io }: Pick<App, 'endpoint' | 'io'>) {
    this.#client = dockerClient(endpoint);
    this.#headers = userHeader(userOf(io.env));
  }

  /**
   * Returns the layers to send, without duplicates. Returns undefined if the manager has an older version, which takes
   * only whole images.
   */
  async missing(body: LayersQuestion): Promise<string[] | undefined> {
    try {
      const options = { body, headers: this.#headers };
      return (await this.#client.post<{ missing: string[] }>(`${LAYERS_PATH}/missing`, options)).missing;
    } catch (error) {
      if (isUnknownRequest(error)) return undefined;
      throw error;
    }
  }

  /** Uploads a layer, and resolves when the manager has stored it. Destroys `gzipped`. */
  async send(image: string, id: string, gzipped: Readable): Promise<void> {
    const headers = { ...this.#headers, 'Content-Type': 'application/gzip' };
    try {
      const request = { query: { image }, upload: gzipped, headers };
      (await this.#client.stream('PUT', `${LAYERS_PATH}/${id}`, request)).resume();
    } finally {
      gzipped.destroy();
    }
  }

  /** Yields a result for each node, when the node has the layers or has failed. */
  async *preload(body: LayersPreload, signal: AbortSignal): AsyncGenerator<NodeLoaded> {
    const answer = await this.#client.stream('POST', `${LAYERS_PATH}/preload`, {
      body,
      headers: this.#headers,
      signal,
    });
    yield* jsonLines(answer) as AsyncGenerator<NodeLoaded>;
  }

  /** Yields a result for each node, when the node has the image or has failed. The nodes load the image in parallel. */
  async *load(body: LayersLoad): AsyncGenerator<NodeLoaded> {
    const answer = await this.#client.stream('POST', `${LAYERS_PATH}/load`, { body, headers: this.#headers });
    yield* jsonLines(answer) as AsyncGenerator<NodeLoaded>;
  }
}

/**
 * An older manager forwards the request to its engine, which responds with 404. For a role below `admin`, it denies the
 * request, like every request that it does not know.
 */
const isUnknownRequest = (error: unknown): boolean =>
  error instanceof EngineFailure &&
  (error.swarmCode === 'ACCESS_REFUSED' || (error.swarmCode === undefined && error.statusCode === 404));

/**
 * Whether `send` or `load` has failed because the manager cannot store the layers. Sending whole images still works
 * then.
 */
export const isWithoutRoom = (error: unknown): boolean =>
  error instanceof EngineFailure && (error.swarmCode === 'LAYERS_NO_ROOM' || error.swarmCode === 'LAYER_MISSING');
