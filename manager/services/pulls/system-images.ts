/**
 * The leader's loop that pins the system images (HAProxy and restic) to digests, and keeps them on the managers, so
 * that nodes can get them while the registry is down. The loop's keys are images, as the settings name them.
 *
 * - Watches: routes, backup targets, the cluster's settings, and which managers are ready.
 * - Writes: `Cluster.system_images`.
 */
import { delayAfter } from '../../../lib/backoff.js';
import type { Millis } from '../../../lib/clock.js';
import { messageOf } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { unlessAborted } from '../../../lib/within.js';
import { SYSTEM_IMAGES_LEVEL } from '../../../model/features/table.js';
import { findSystemImage } from '../../../model/image/system-images.js';
import { proxyImageOf } from '../../../model/route/settings.js';
import { DEFAULT_RESTIC_IMAGE } from '../../../model/volume/repository.js';
import type { SystemImage } from '../../../proto/gen/swarm/v1/SystemImage.js';
import type { Node } from '../../../proto/types.js';
import { KeyedLoop, type LoopOptions } from '../../loops/keyed-loop.js';
import { clusterLevel } from '../../rules/objects/levels.js';
import type { StoreView } from '../../store/kinds.js';
import type { StoreChange } from '../../store/types.js';
import type { Watches } from '../../store/watches.js';
import { isTrusted } from '../images/decide.js';
import { askRegistry, type Registry } from '../images/digests.js';
import type { PullEngines } from './engines.js';
import { delayAfterLookup } from './recorder.js';
import type { ImageSources } from './sources.js';

/** Managers are polled, since no event reports a prune. */
const CHECK_AGAIN: Millis = 600_000;

interface Options extends LoopOptions {
  registry: Registry;
  sources: ImageSources;
  engines: Pick<PullEngines, 'configsOf'>;
}

const isReadyManager = (node: Node): boolean => isTrusted(node) && node.status.state === 'ready';

function listNeededImages(view: StoreView): string[] {
  const hasRoutes = [...view.services.values()].some(({ spec }) => spec.routes.length > 0);
  const ofTargets = Array.from(view.backupTargets.values(), ({ spec }) => spec.image || DEFAULT_RESTIC_IMAGE);
  return hasRoutes ? [proxyImageOf(view.cluster()), ...ofTargets] : ofTargets;
}

/**
 * Also drops the images that no setting names any more. An image that is merely unused is kept, since nodes have it
 * under its pinned digest.
 */
function storeImage(view: StoreView, stored: SystemImage): StoreChange[] {
  const cluster = view.cluster();
  if (!cluster) return [];
  const named = [proxyImageOf(cluster), DEFAULT_RESTIC_IMAGE, ...listNeededImages(view)];
  const others = cluster.system_images.filter(({ image }) => image !== stored.image && named.includes(image));
  return [{ action: 'update', kind: 'cluster', object: { ...cluster, system_images: [...others, stored] } }];
}

export class SystemImageKeeper extends KeyedLoop<Options> {
  readonly name = 'system-image-keeper';
  protected override readonly concurrency = limits.image_copies_max;
  /** The images that are queued or scheduled, each with its number of consecutive failures. */
  readonly #failures = new Map<string, number>();

  protected enqueueAll(): void {
    this.#failures.clear();
    this.#enqueueNew();
  }
  protected readonly watches: Watches = {
    cluster: () => this.#enqueueNew(),
    backup_target: () => this.#enqueueNew(),
    service: ({ object }) =>
      object.spec.routes.length > 0 && this.#enqueue(proxyImageOf(this.options.store.view.cluster())),
    node: (event) =>
      isReadyManager(event.object) && !(event.action === 'update' && isReadyManager(event.old)) && this.enqueueAll(),
  };
  #enqueueNew(): void {
    for (const image of listNeededImages(this.options.store.view)) this.#enqueue(image);
  }
  #enqueue(image: string): void {
    if (this.#failures.has(image)) return;
    this.#failures.set(image, 0);
    this.enqueue(image);
  }

  protected async reconcile(image: string): Promise<void> {
    const { view } = this.options.store;
    if (clusterLevel(view) < SYSTEM_IMAGES_LEVEL || !listNeededImages(view).includes(image))
      return void this.#failures.delete(image);
    const pinned = findSystemImage(view.cluster(), image);
    if (!pinned) return this.#pin(image);
    if (await this.jobs.run((signal) => this.#keepOnManagers(pinned, signal))) {
      this.#failures.set(image, 0);
      return this.enqueueAfter(image, CHECK_AGAIN);
    }
    const failures = this.#countFailure(image);
    this.enqueueAfter(image, delayAfter(failures, limits.image_retry_ms_first, limits.registry_pause_ms_max));
  }

  async #pin(image: string): Promise<void> {
    const found = await this.jobs.run((signal) => unlessAborted(askRegistry(this.options, image, ''), signal));
    if (found.warning !== '')
      return this.enqueueAfter(image, delayAfterLookup(this.#countFailure(image), found.reason));
    await this.options.store.update((view) => storeImage(view, { image, pin: found.image, configs: [] }));
    this.enqueue(image);
  }

  /**
   * Returns whether all ready managers have the image. Each gets it, since their platforms may differ, and the images
   * are small.
   */
  async #keepOnManagers(pinned: SystemImage, signal: AbortSignal): Promise<boolean> {
    const { store, sources, engines, log } = this.options;
    let isKept = true;
    for (const { id } of [...store.view.nodes.values()].filter(isReadyManager)) {
      const holding = await sources.pullOrCopySystemImage(pinned, id, signal);
      isKept &&= holding !== undefined;
      if (!holding || findSystemImage(store.view.cluster(), pinned.image)?.configs.length) continue;
      const configs = await engines.configsOf(holding, signal).catch((error: unknown) => {
        signal.throwIfAborted();
        log.warn({ image: pinned.pin, reason: messageOf(error) }, 'cannot read the configuration of an image');
        return [];
      });
      if (configs.length === 0) continue;
      await store.update((view) => storeImage(view, { ...pinned, configs }));
    }
    return isKept;
  }

  #countFailure(image: string): number {
    const failures = (this.#failures.get(image) ?? 0) + 1;
    this.#failures.set(image, failures);
    return failures;
  }
}
