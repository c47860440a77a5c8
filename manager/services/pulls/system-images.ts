/**
 * The leader's loop that pins the system images (HAProxy for HTTP routes, and restic for backups) to digests, and keeps
 * them on the managers, so that nodes can get them while the registry is down. The loop's keys are images, as the
 * settings name them.
 *
 * - Watches: routes, backup targets, the cluster's settings, and which managers are ready.
 * - Writes: `Cluster.system_images`. `pin` is the image with its digest, and `configs` are the digests of its OCI image
 *   configurations. These verify a copy of the image that comes from a worker.
 */
import { computeBackoffDelay } from '../../../lib/backoff.js';
import type { Millis } from '../../../lib/clock.js';
import { getErrorMessage } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { raceWithAbort } from '../../../lib/timeout.js';
import { SYSTEM_IMAGES_LEVEL } from '../../../model/features/table.js';
import { findSystemImage } from '../../../model/image/system-images.js';
import { getProxyImage } from '../../../model/route/settings.js';
import { DEFAULT_RESTIC_IMAGE } from '../../../model/volume/repository.js';
import type { SystemImage } from '../../../proto/gen/swarm/v1/SystemImage.js';
import type { Node } from '../../../proto/types.js';
import { KeyedLoop, type LoopOptions } from '../../loops/keyed-loop.js';
import { getClusterLevel } from '../../rules/objects/levels.js';
import type { StoreView } from '../../store/kinds.js';
import type { StoreChange } from '../../store/types.js';
import type { StoreEventHandlers } from '../../store/watches.js';
import { isTrustedManager } from '../images/decide.js';
import { queryRegistry, type ImageRegistry } from '../images/digests.js';
import type { PullEngines } from './engines.js';
import { computeLookupBackoff } from './recorder.js';
import type { ImageSources } from './sources.js';

/** How often to check that the managers still have an image. No event reports that somebody has pruned it. */
const RECHECK_INTERVAL: Millis = 600_000;

interface Options extends LoopOptions {
  registry: ImageRegistry;
  sources: ImageSources;
  engines: Pick<PullEngines, 'listConfigDigests'>;
}

const isReadyManager = (node: Node): boolean => isTrustedManager(node) && node.status.state === 'ready';

function listNeededImages(view: StoreView): string[] {
  const hasRoutes = [...view.services.values()].some(({ spec }) => spec.routes.length > 0);
  const resticImages = Array.from(view.backupTargets.values(), ({ spec }) => spec.image || DEFAULT_RESTIC_IMAGE);
  return hasRoutes ? [getProxyImage(view.cluster()), ...resticImages] : resticImages;
}

/**
 * Returns the write that stores the image in the cluster object. It also drops the images that no setting names any
 * more. An image that is merely unused is kept, since nodes have it under its pinned digest.
 */
function storeImage(view: StoreView, stored: SystemImage): StoreChange[] {
  const cluster = view.cluster();
  if (!cluster) return [];
  const configured = [getProxyImage(cluster), DEFAULT_RESTIC_IMAGE, ...listNeededImages(view)];
  const others = cluster.system_images.filter(({ image }) => image !== stored.image && configured.includes(image));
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
  protected readonly watches: StoreEventHandlers = {
    cluster: () => this.#enqueueNew(),
    backup_target: () => this.#enqueueNew(),
    service: ({ object }) =>
      object.spec.routes.length > 0 && this.#enqueue(getProxyImage(this.options.store.view.cluster())),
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
    if (getClusterLevel(view) < SYSTEM_IMAGES_LEVEL || !listNeededImages(view).includes(image))
      return void this.#failures.delete(image);
    const pinned = findSystemImage(view.cluster(), image);
    if (!pinned) return this.#pin(image);
    if (await this.jobs.run((signal) => this.#keepOnManagers(pinned, signal))) {
      this.#failures.set(image, 0);
      return this.enqueueAfter(image, RECHECK_INTERVAL);
    }
    const failures = this.#countFailure(image);
    this.enqueueAfter(image, computeBackoffDelay(failures, limits.image_retry_ms_first, limits.registry_pause_ms_max));
  }

  async #pin(image: string): Promise<void> {
    const resolved = await this.jobs.run((signal) => raceWithAbort(queryRegistry(this.options, image, ''), signal));
    if (resolved.warning !== '')
      return this.enqueueAfter(image, computeLookupBackoff(this.#countFailure(image), resolved.reason));
    await this.options.store.update((view) => storeImage(view, { image, pin: resolved.image, configs: [] }));
    this.enqueue(image);
  }

  /**
   * Gets the image onto all ready managers, and returns whether that has succeeded. Each manager needs it, since their
   * platforms may differ, and the images are small.
   */
  async #keepOnManagers(pinned: SystemImage, signal: AbortSignal): Promise<boolean> {
    const { store, sources, engines, log } = this.options;
    let isOnAllManagers = true;
    for (const { id } of [...store.view.nodes.values()].filter(isReadyManager)) {
      const imageOnNode = await sources.pullOrCopySystemImage(pinned, id, signal);
      isOnAllManagers &&= imageOnNode !== undefined;
      if (!imageOnNode || findSystemImage(store.view.cluster(), pinned.image)?.configs.length) continue;
      const configs = await engines.listConfigDigests(imageOnNode, signal).catch((error: unknown) => {
        signal.throwIfAborted();
        log.warn({ image: pinned.pin, reason: getErrorMessage(error) }, 'cannot read the configuration of an image');
        return [];
      });
      if (configs.length === 0) continue;
      await store.update((view) => storeImage(view, { ...pinned, configs }));
    }
    return isOnAllManagers;
  }

  #countFailure(image: string): number {
    const failures = (this.#failures.get(image) ?? 0) + 1;
    this.#failures.set(image, failures);
    return failures;
  }
}
