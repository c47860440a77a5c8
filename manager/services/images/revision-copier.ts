/**
 * The leader's loop that copies the images of retained revisions to a new or returning manager, so that a rollback
 * still works after all managers were replaced. It also recovers from workers the images that no manager has.
 *
 * This concerns only images that were sent to the cluster, and are never pulled from a registry. No deploy waits for
 * this loop. Another loop, the distributor, copies the images that services need now. An image is "cached" if the
 * leader's own image cache has it for at least one platform (`builds`).
 *
 * - Watches: managers, and services with images that are never pulled.
 * - Writes: `Cluster.lost_images`.
 */
import type { Millis } from '../../../lib/clock.js';
import { getErrorMessage } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { isNearlyFull } from '../../../model/usage/disks.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { Node } from '../../../proto/types.js';
import { KeyedLoop, type LoopOptions } from '../../loops/keyed-loop.js';
import type { RecentUsage } from '../../monitoring/usage/recent-usage.js';
import { getNodeName } from '../../rules/objects/resolve.js';
import type { StoreEventHandlers } from '../../store/watches.js';
import {
  decideImageDistribution,
  isTrustedManager,
  listImageNeeds,
  listRevisionImages,
  getUnpulledImages,
  type ImageCopy,
  type ImageFinding,
  type ImageNeed,
} from './decide.js';
import type { ImageEngines } from './engines.js';

/** The loop handles all images at once, so its work queue has a single key. */
const ONLY_KEY = '';
/** A delay that lets the images of running services be copied first. */
const DEBOUNCE: Millis = 10_000;
const RECHECK_INTERVAL: Millis = 600_000;
/** Says that no service needs the image. `decideImageDistribution` then copies it only to managers. */
const NEEDED_BY_NO_SERVICE: ImageNeed = { services: new Set(), isAwaited: false };

const isReachable = (node: Node): boolean => node.status.state === 'ready';
/** A "trusted" manager is one that is not being demoted. */
const isReachableManager = (node: Node): boolean => isTrustedManager(node) && isReachable(node);

/** A finding is what a node has reported about an image: its details, or `missing` or `no answer`. */
const isFound = (finding: ImageFinding): boolean => typeof finding === 'object';

interface Options extends LoopOptions {
  engines: ImageEngines;
  /** The nodes' latest measurements, for their free disk space. */
  samples: Pick<RecentUsage, 'getHostSample'>;
}

export class RevisionImageCopier extends KeyedLoop<Options> {
  readonly name = 'revision-copier';
  /**
   * Whether the next reconciliation copies the images to all managers. Otherwise it is enough that one manager has each
   * image, so that engines keep the disk space that an image prune has freed.
   */
  #shouldCopyToAll = false;

  protected enqueueAll(): void {
    this.#shouldCopyToAll = true;
    this.enqueueAfter(ONLY_KEY, DEBOUNCE);
  }
  protected readonly watches: StoreEventHandlers = {
    node: (event) =>
      isReachableManager(event.object) &&
      !(event.action === 'update' && isReachableManager(event.old)) &&
      this.enqueueAll(),
    service: ({ object }) => getUnpulledImages(object.spec).length > 0 && this.enqueueAfter(ONLY_KEY, RECHECK_INTERVAL),
  };

  protected async reconcile(): Promise<void> {
    const { store, engines } = this.options;
    const reachableNodes = new Set([...store.view.nodes.values()].filter(isReachable));
    const initialCount = reachableNodes.size;
    const shouldCopyToAll = this.#shouldCopyToAll && [...reachableNodes].filter(isTrustedManager).length > 1;
    this.#shouldCopyToAll = false;
    const [images, imagesOfDistributor] = [listRevisionImages(store.view), listImageNeeds(store.view)];
    if (images.length > 0) this.enqueueAfter(ONLY_KEY, RECHECK_INTERVAL);
    const lost: string[] = [];
    for (const image of images.sort()) {
      const isForAll = shouldCopyToAll && !imagesOfDistributor.has(image);
      const isCached = engines.getCached(image).builds.length > 0;
      if (isCached && !isForAll) continue;
      const findings = await this.#inspectOnNodes(image, reachableNodes, isTrustedManager);
      if (isCached || findings.values().some(isFound)) {
        if (isForAll) await this.#copyToManagers(image, findings, reachableNodes);
      } else if (!(await this.#recoverFromWorkers(image, findings, reachableNodes))) lost.push(image);
    }
    if (reachableNodes.size < initialCount) this.#shouldCopyToAll ||= shouldCopyToAll;
    // A node that has not responded may have the images that seem lost.
    await this.#storeLostImages(lost, { isCertain: reachableNodes.size === initialCount });
  }

  async #inspectOnNodes(
    image: string,
    nodes: Set<Node>,
    shouldInspect: (node: Node) => boolean,
  ): Promise<Map<string, ImageFinding>> {
    const findings = new Map<string, ImageFinding>();
    for (const node of [...nodes].filter(shouldInspect))
      await this.#tryOnNode(node, nodes, async () => void findings.set(node.id, await this.#inspect(node, image)));
    return findings;
  }

  /** Copies the image to the managers that lack it. */
  async #copyToManagers(image: string, findings: Map<string, ImageFinding>, nodes: Set<Node>): Promise<void> {
    const { store, engines } = this.options;
    const known = { findings, attempts: new Map() };
    const decisions = decideImageDistribution(
      store.view,
      { image, need: NEEDED_BY_NO_SERVICE, known, cached: engines.getCached(image) },
      0,
    );
    for (const node of nodes) {
      const copy = decisions.get(node.id)?.copy;
      if (copy) await this.#tryOnNode(node, nodes, () => this.#copy(copy));
    }
  }

  /** Tries to copy the image from each worker that has an image of that name. Returns false if no worker has one. */
  async #recoverFromWorkers(
    image: string,
    managerFindings: Map<string, ImageFinding>,
    nodes: Set<Node>,
  ): Promise<boolean> {
    const workersWithImage = [...(await this.#inspectOnNodes(image, nodes, (node) => !isTrustedManager(node)))].filter(
      ([, finding]) => isFound(finding),
    );
    for (const workerFinding of workersWithImage) {
      if (this.options.engines.getCached(image).builds.length > 0) break;
      await this.#copyToManagers(image, new Map([...managerFindings, workerFinding]), new Set(nodes));
    }
    return workersWithImage.length > 0;
  }

  #storeLostImages(lost: readonly string[], { isCertain }: { isCertain: boolean }): Promise<void> {
    return this.options.store.update((view) => {
      const cluster = view.cluster();
      const lost_images = lost
        .filter((image) => isCertain || cluster?.lost_images.includes(image))
        .slice(0, limits.image_contents_max);
      if (!cluster || isSameMessage(lost_images, cluster.lost_images)) return [];
      return [{ action: 'update', kind: 'cluster', object: { ...cluster, lost_images } }];
    });
  }

  /** If the work fails, removes the node from `nodes`, so that it is skipped until the next reconciliation. */
  async #tryOnNode(node: Node, nodes: Set<Node>, work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (error) {
      this.jobs.signal.throwIfAborted();
      const fields = { node: getNodeName(node), reason: getErrorMessage(error) };
      this.options.log.warn(fields, 'a manager may lack the images of kept revisions');
      nodes.delete(node);
    }
  }

  async #inspect({ id }: Node, image: string): Promise<ImageFinding> {
    const inspect = (signal: AbortSignal) => this.options.engines.inspect(id, [image], signal);
    const [finding = 'no answer'] = await this.jobs.runWithTimeout(limits.image_inspect_ms, inspect);
    return finding;
  }

  async #copy(copy: ImageCopy): Promise<void> {
    const { engines, samples } = this.options;
    const disk = samples.getHostSample(copy.to)?.engine_disk;
    // Postpone the copy if the disk is nearly full: somebody may have removed these images to free space.
    if (disk && isNearlyFull(disk)) this.#shouldCopyToAll = true;
    else await this.jobs.runWithTimeout(limits.image_copy_ms, (signal) => engines.copy(copy, signal));
  }
}
