/**
 * The client for a manager's `/swarm/layers/…` API, which takes an image layer by layer and loads it on nodes. The
 * API's types are in model/image/layers.ts.
 */
import type { Readable } from 'node:stream';
import { EngineFailure, type EngineClient } from '../../engine/client.js';
import { buildUserHeader } from '../../engine/container-location.js';
import { readJsonLines } from '../../engine/streams/lines.js';
import {
  LAYERS_PATH,
  type LoadLayersRequest,
  type PreloadLayersRequest,
  type MissingLayersRequest,
  type NodeLoadResult,
} from '../../model/image/layers.js';
import type { App } from '../app.js';
import { getUserName } from '../author.js';
import { createDockerClient } from './engine.js';

/** All methods throw EngineFailure for an error response, and pass on connection errors. */
export class LayersClient {
  readonly #client: EngineClient;
  readonly #headers: Readonly<Record<string, string>>;

  constructor({ endpoint, io }: Pick<App, 'endpoint' | 'io'>) {
    this.#client = createDockerClient(endpoint);
    this.#headers = buildUserHeader(getUserName(io.env));
  }

  /** Returns the layers that the manager lacks, without duplicates. */
  async listMissing(body: MissingLayersRequest): Promise<string[]> {
    const options = { body, headers: this.#headers };
    return (await this.#client.post<{ missing: string[] }>(`${LAYERS_PATH}/missing`, options)).missing;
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
  async *preload(body: PreloadLayersRequest, signal: AbortSignal): AsyncGenerator<NodeLoadResult> {
    const response = await this.#client.stream('POST', `${LAYERS_PATH}/preload`, {
      body,
      headers: this.#headers,
      signal,
    });
    yield* readJsonLines(response) as AsyncGenerator<NodeLoadResult>;
  }

  /** Yields a result for each node, when the node has the image or has failed. The nodes load the image in parallel. */
  async *load(body: LoadLayersRequest): AsyncGenerator<NodeLoadResult> {
    const response = await this.#client.stream('POST', `${LAYERS_PATH}/load`, { body, headers: this.#headers });
    yield* readJsonLines(response) as AsyncGenerator<NodeLoadResult>;
  }
}

/**
 * Whether `send` or `load` has failed because the manager cannot store the layers. Sending whole images still works
 * then.
 */
export const isLayerStorageError = (error: unknown): boolean =>
  error instanceof EngineFailure && (error.swarmCode === 'LAYERS_NO_ROOM' || error.swarmCode === 'LAYER_MISSING');
