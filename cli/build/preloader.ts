/**
 * Speeds up the upload of an image to the cluster: tells nodes to load the layers that the manager has already
 * received, while the next layers are still being uploaded.
 */
import type { PreloadLayersRequest } from '../../model/image/layers.js';
import type { LayersClient } from '../containers/cluster-layers.js';

/**
 * Preloading is only an optimization, so it reports no errors: the final load of the image would hit the same error,
 * and report it.
 */
export class LayerPreloader {
  readonly #layersClient: Pick<LayersClient, 'preload'>;
  readonly #image: Pick<PreloadLayersRequest, 'image' | 'config'>;
  /** The nodes on which preloading has not failed. */
  readonly #nodes: Set<string>;
  readonly #controller = new AbortController();
  #pendingCount = 0;
  #requestQueue = Promise.resolve();

  constructor(cluster: Pick<LayersClient, 'preload'>, { nodes, ...image }: Omit<PreloadLayersRequest, 'count'>) {
    this.#layersClient = cluster;
    this.#image = image;
    this.#nodes = new Set(nodes);
  }

  /**
   * Notes that the manager has the lowest `count` layers. Calls during a running request are coalesced: the last count
   * wins.
   */
  offer(count: number): void {
    this.#pendingCount = count;
    this.#requestQueue = this.#requestQueue.then(() => this.#request());
  }

  /**
   * Drops the requests that have not started, and waits for the running one. Otherwise the final load of the image
   * would send the same layers to the nodes again.
   */
  finish(): Promise<void> {
    this.#pendingCount = 0;
    return this.#requestQueue;
  }

  cancel(): void {
    this.#pendingCount = 0;
    this.#controller.abort();
  }

  async #request(): Promise<void> {
    const preload = { ...this.#image, count: this.#pendingCount, nodes: [...this.#nodes] };
    this.#pendingCount = 0;
    if (preload.count === 0 || preload.nodes.length === 0) return;
    try {
      for await (const { node, error } of this.#layersClient.preload(preload, this.#controller.signal))
        if (error !== undefined) this.#nodes.delete(node);
    } catch {
      this.#nodes.clear(); // preloading only saves time, and the final load reports errors
    }
  }
}
