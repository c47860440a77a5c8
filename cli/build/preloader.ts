/** Has nodes load the layers that the manager has already received, while the next layers are uploaded. */
import type { LayersPreload } from '../../model/image/layers.js';
import type { ClusterLayers } from '../containers/cluster-layers.js';

/** Preloading is only an optimization, so it reports no errors: the final load of the image hits the same error. */
export class Preloader {
  readonly #cluster: Pick<ClusterLayers, 'preload'>;
  readonly #image: Pick<LayersPreload, 'image' | 'config'>;
  /** The nodes on which preloading has not failed. */
  readonly #nodes: Set<string>;
  readonly #cancelled = new AbortController();
  #next = 0;
  #requests = Promise.resolve();

  constructor(cluster: Pick<ClusterLayers, 'preload'>, { nodes, ...image }: Omit<LayersPreload, 'count'>) {
    this.#cluster = cluster;
    this.#image = image;
    this.#nodes = new Set(nodes);
  }

  /**
   * Notes that the manager has the lowest `count` layers. Calls during a running request are coalesced: the last count
   * wins.
   */
  offer(count: number): void {
    this.#next = count;
    this.#requests = this.#requests.then(() => this.#request());
  }

  /** Waits for the running request, or the nodes would get its layers twice. */
  finish(): Promise<void> {
    this.#next = 0;
    return this.#requests;
  }

  cancel(): void {
    this.#next = 0;
    this.#cancelled.abort();
  }

  async #request(): Promise<void> {
    const preload = { ...this.#image, count: this.#next, nodes: [...this.#nodes] };
    this.#next = 0;
    if (preload.count === 0 || preload.nodes.length === 0) return;
    try {
      for await (const { node, error } of this.#cluster.preload(preload, this.#cancelled.signal))
        if (error !== undefined) this.#nodes.delete(node);
    } catch {
      this.#nodes.clear(); // e.g. a manager older than 0.15.0
    }
  }
}
