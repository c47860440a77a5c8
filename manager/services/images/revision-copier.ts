/**
 * The leader's loop that copies the images of retained revisions to a new or returning manager, so that a rollback
 * still works after all managers were replaced. It also recovers from workers the images that no manager has. This
 * concerns only images that are never pulled, and no deploy waits for it.
 *
 * - Watches: managers, and services with images that are never pulled.
 * - Writes: `Cluster.lost_images`.
 */
import type { Millis } from '../../../lib/clock.js';
import { messageOf } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { isNearlyFull } from '../../../model/usage/disks.js';
import { sameMessage } from '../../../proto/objects.js';
import type { Node } from '../../../proto/types.js';
import { KeyedLoop, type LoopOptions } from '../../loops/keyed-loop.js';
import type { RecentUse } from '../../monitoring/usage/recent-use.js';
import { nodeName } from '../../rules/objects/resolve.js';
import type { Watches } from '../../store/watches.js';
import {
  decide,
  isTrusted,
  needsOf,
  revisionImages,
  unpulledImage,
  type Copy,
  type Finding,
  type Need,
} from './decide.js';
import type { ImageEngines } from './engines.js';

const ALL = '';
/** Lets the images of running services be copied first. */
const AFTER_CHANGE: Millis = 10_000;
const LATER: Millis = 600_000;
const ONLY_MANAGERS: Need = { services: new Set(), isAwaited: false };

const answers = (node: Node): boolean => node.status.state === 'ready' && node.description?.tunnels === true;
const takesPart = (node: Node): boolean => isTrusted(node) && answers(node);

const isFound = (finding: Finding): boolean => typeof finding === 'object';

interface Options extends LoopOptions {
  engines: ImageEngines;
  measured: Pick<RecentUse, 'ofNode'>;
}

export class RevisionCopier extends KeyedLoop<Options> {
  readonly name = 'revision-copier';
  /**
   * Whether the next run copies the images to all managers. Otherwise one source is enough, so that engines keep the
   * space that a prune has freed.
   */
  #suppliesAll = false;

  protected enqueueAll(): void {
    this.#suppliesAll = true;
    this.enqueueAfter(ALL, AFTER_CHANGE);
  }
  protected readonly watches: Watches = {
    node: (event) =>
      takesPart(event.object) && !(event.action === 'update' && takesPart(event.old)) && this.enqueueAll(),
    service: ({ object }) => unpulledImage(object.spec).length > 0 && this.enqueueAfter(ALL, LATER),
  };

  protected async reconcile(): Promise<void> {
    const { store, engines } = this.options;
    const nodes = new Set([...store.view.nodes.values()].filter(answers));
    const asked = nodes.size;
    const suppliesAll = this.#suppliesAll && [...nodes].filter(isTrusted).length > 1;
    this.#suppliesAll = false;
    const [images, distributed] = [revisionImages(store.view), needsOf(store.view)];
    if (images.length > 0) this.enqueueAfter(ALL, LATER);
    const lost: string[] = [];
    for (const image of images.sort()) {
      const isForAll = suppliesAll && !distributed.has(image);
      const isCached = engines.cached(image).builds.length > 0;
      if (isCached && !isForAll) continue;
      const findings = await this.#ask(image, nodes, isTrusted);
      if (isCached || [...findings.values()].some(isFound)) {
        if (isForAll) await this.#supply(image, findings, nodes);
      } else if (!(await this.#regain(image, findings, nodes))) lost.push(image);
    }
    if (nodes.size < asked) this.#suppliesAll ||= suppliesAll;
    // A node that has not responded may have the images that seem lost.
    await this.#record(lost, { isCertain: nodes.size === asked });
  }

  async #ask(image: string, nodes: Set<Node>, isMeant: (node: Node) => boolean): Promise<Map<string, Finding>> {
    const findings = new Map<string, Finding>();
    for (const node of [...nodes].filter(isMeant))
      await this.#attempt(node, nodes, async () => void findings.set(node.id, await this.#inspect(node, image)));
    return findings;
  }

  /** Copies the image to the managers that lack it. */
  async #supply(image: string, findings: Map<string, Finding>, nodes: Set<Node>): Promise<void> {
    const { store, engines } = this.options;
    const known = { findings, attempts: new Map() };
    const verdicts = decide(store.view, { image, need: ONLY_MANAGERS, known, cached: engines.cached(image) }, 0);
    for (const node of nodes) {
      const copy = verdicts.get(node.id)?.copy;
      if (copy) await this.#attempt(node, nodes, () => this.#copy(copy));
    }
  }

  /** Tries to copy the image from each worker that has an image of that name. Returns false if no worker has one. */
  async #regain(image: string, ofManagers: Map<string, Finding>, nodes: Set<Node>): Promise<boolean> {
    const offers = [...(await this.#ask(image, nodes, (node) => !isTrusted(node)))].filter(([, one]) => isFound(one));
    for (const offer of offers) {
      if (this.options.engines.cached(image).builds.length > 0) break;
      await this.#supply(image, new Map([...ofManagers, offer]), new Set(nodes));
    }
    return offers.length > 0;
  }

  #record(lost: readonly string[], { isCertain }: { isCertain: boolean }): Promise<void> {
    return this.options.store.update((view) => {
      const cluster = view.cluster();
      const lost_images = lost
        .filter((image) => isCertain || cluster?.lost_images.includes(image))
        .slice(0, limits.image_contents_max);
      if (!cluster || sameMessage(lost_images, cluster.lost_images)) return [];
      return [{ action: 'update', kind: 'cluster', object: { ...cluster, lost_images } }];
    });
  }

  /** If the work fails, removes the node from `nodes`, so that it is skipped until the next run. */
  async #attempt(node: Node, nodes: Set<Node>, work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (error) {
      this.jobs.signal.throwIfAborted();
      const facts = { node: nodeName(node), reason: messageOf(error) };
      this.options.log.warn(facts, 'a manager may lack the images of kept revisions');
      nodes.delete(node);
    }
  }

  async #inspect({ id }: Node, image: string): Promise<Finding> {
    const ask = (signal: AbortSignal) => this.options.engines.inspect(id, [image], signal);
    const [finding = 'no answer'] = await this.jobs.inTime(limits.image_inspect_ms, ask);
    return finding;
  }

  async #copy(copy: Copy): Promise<void> {
    const { engines, measured } = this.options;
    const disk = measured.ofNode(copy.to)?.engine_disk;
    // Postpone the copy if the disk is nearly full: somebody may have removed these images to free space.
    if (disk && isNearlyFull(disk)) this.#suppliesAll = true;
    else await this.jobs.inTime(limits.image_copy_ms, (signal) => engines.copy(copy, signal));
  }
}
