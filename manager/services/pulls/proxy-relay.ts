/**
 * The leader's loop that copies the reverse proxy's image to the nodes that cannot pull it. The loop's keys are node
 * ids.
 *
 * - Watches: proxies that are not serving with the desired image; that image's name and pinned digest.
 * - Writes: nothing. The node finds the copy when it next tries to start the proxy.
 */
import { computeBackoffDelay } from '../../../lib/backoff.js';
import { limits } from '../../../lib/limits.js';
import { resolveSystemImage } from '../../../model/image/system-images.js';
import { getProxyImage } from '../../../model/route/settings.js';
import type { Node } from '../../../proto/types.js';
import { KeyedLoop, type LoopOptions } from '../../loops/keyed-loop.js';
import type { StoreEventHandlers } from '../../store/watches.js';
import type { ImageSources } from './sources.js';

/** The longest delay between attempts. It is short because the node serves no HTTP routes until it has the image. */
const RETRY_MS_MAX = 300_000;

export class ProxyImageRelay extends KeyedLoop<LoopOptions & { sources: ImageSources }> {
  readonly name = 'proxy-image-relay';
  protected override readonly concurrency = limits.image_copies_max;
  /** The number of attempts, by node id. */
  readonly #attempts = new Map<string, number>();

  protected enqueueAll(): void {
    this.#attempts.clear();
    this.enqueueEach(
      this.options.store.view.nodes.values(),
      (node) => this.#mayLackImage(node) && this.enqueue(node.id),
    );
  }
  protected readonly watches: StoreEventHandlers = {
    cluster: () => this.enqueueAll(),
    node: ({ object }) => this.#mayLackImage(object) && !this.#attempts.has(object.id) && this.enqueue(object.id),
  };

  /** Whether the node's proxy reports a problem that a missing image could explain. */
  #mayLackImage(node: Node): boolean {
    const proxy = node.description?.proxy;
    if (!proxy?.problem || node.status.state !== 'ready') return false;
    const cluster = this.options.store.view.cluster();
    return proxy.state === 'failed' || proxy.image !== resolveSystemImage(cluster, getProxyImage(cluster));
  }

  protected async reconcile(nodeId: string): Promise<void> {
    const { store, sources } = this.options;
    const [node, image] = [store.view.nodes.get(nodeId), getProxyImage(store.view.cluster())];
    if (!node || !this.#mayLackImage(node)) return void this.#attempts.delete(nodeId);
    const attempts = (this.#attempts.get(nodeId) ?? 0) + 1;
    this.#attempts.set(nodeId, attempts);
    await this.jobs.run((signal) => sources.supplySystemImage(image, nodeId, { mayPull: false, signal }));
    this.enqueueAfter(nodeId, computeBackoffDelay(attempts, limits.image_retry_ms_first, RETRY_MS_MAX));
  }
}
