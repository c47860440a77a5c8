/**
 * The leader's loop that pins the system images (HAProxy for HTTP routes, and restic for backups) to digests, and keeps
 * them on the managers, so that nodes can get them while the registry is down. Once a day, it checks whether their tags
 * have moved. The loop's keys are images, as the settings name them.
 *
 * - Watches: routes, backup targets, the cluster's settings, and which managers are ready.
 * - Writes: `Cluster.system_images`. `pin` is the image with its digest, and `configs` are the digests of its OCI image
 *   configurations. These verify a copy of the image that comes from a worker.
 */
import { computeBackoffDelay } from '../../../lib/backoff.js';
import { DAY, formatRfc3339, isWithinLast, parseTime, type Millis } from '../../../lib/clock.js';
import { getErrorMessage } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { raceWithAbort } from '../../../lib/timeout.js';
import { getImageDigest } from '../../../model/image/reference.js';
import { findSystemImage, listUsedSystemImages } from '../../../model/image/system-images.js';
import { getProxyImage } from '../../../model/route/settings.js';
import { DEFAULT_RESTIC_IMAGE } from '../../../model/volume/repository.js';
import { makeSystemImage } from '../../../proto/blank.js';
import type { SystemImage } from '../../../proto/gen/swarm/v1/SystemImage.js';
import { KeyedLoop, type LoopOptions } from '../../loops/keyed-loop.js';
import type { StoreEventHandlers } from '../../store/watches.js';
import { queryRegistry, type ImageRegistry } from '../images/digests.js';
import type { PullEngines } from './engines.js';
import { computeLookupBackoff } from './recorder.js';
import { isReadyManager, type ImageSources } from './sources.js';
import { patchSystemImage, storeSystemImages } from './system-image-writes.js';

/** How often to check that the managers still have an image. No event reports that somebody has pruned it. */
const RECHECK_INTERVAL: Millis = 600_000;
/** A registry may count each check of a tag against its limit of pulls. */
const TAG_CHECK_INTERVAL: Millis = DAY;

interface Options extends LoopOptions {
  registry: ImageRegistry;
  sources: ImageSources;
  engines: Pick<PullEngines, 'listConfigDigests'>;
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
    cluster: (event) => {
      this.#enqueueNew();
      if (event.action !== 'update') return;
      for (const { image, pin } of event.object.system_images)
        if (pin !== findSystemImage(event.old, image)?.pin) this.enqueue(image);
    },
    backup_target: () => this.#enqueueNew(),
    held_repository: ({ object }) => object.is_created && this.#enqueue(DEFAULT_RESTIC_IMAGE),
    service: ({ object }) =>
      object.spec.routes.length > 0 && this.#enqueue(getProxyImage(this.options.store.view.cluster())),
    node: (event) =>
      isReadyManager(event.object) && !(event.action === 'update' && isReadyManager(event.old)) && this.enqueueAll(),
  };
  #enqueueNew(): void {
    for (const image of listUsedSystemImages(this.options.store.view)) this.#enqueue(image);
  }
  #enqueue(image: string): void {
    if (this.#failures.has(image)) return;
    this.#failures.set(image, 0);
    this.enqueue(image);
  }

  protected async reconcile(image: string): Promise<void> {
    const { view } = this.options.store;
    if (!listUsedSystemImages(view).includes(image)) return void this.#failures.delete(image);
    const pinned = findSystemImage(view.cluster(), image);
    if (!pinned) return this.#pin(image);
    if (this.#isTagCheckDue(pinned)) await this.#checkTag(pinned);
    if (await this.jobs.run((signal) => this.#keepOnManagers(pinned, signal))) {
      this.#failures.set(image, 0);
      return this.enqueueAfter(image, RECHECK_INTERVAL);
    }
    const failures = this.#countFailure(image);
    this.enqueueAfter(image, computeBackoffDelay(failures, limits.image_retry_ms_first, limits.registry_pause_ms_max));
  }

  async #pin(image: string): Promise<void> {
    const { store, clock } = this.options;
    const resolved = await this.#resolve(image);
    if (resolved.warning !== '')
      return this.enqueueAfter(image, computeLookupBackoff(this.#countFailure(image), resolved.reason));
    await store.update((view) => {
      const checked_at = formatRfc3339(clock.now());
      return storeSystemImages(view, [makeSystemImage({ image, pin: resolved.image, checked_at })]);
    });
  }

  #isTagCheckDue({ image, checked_at }: SystemImage): boolean {
    if (getImageDigest(image) !== '') return false;
    return !isWithinLast(TAG_CHECK_INTERVAL, parseTime(checked_at), this.options.clock.now());
  }

  /** A registry that does not answer is asked again the next day, and its last answer is kept. */
  async #checkTag(pinned: SystemImage): Promise<void> {
    const { store, clock } = this.options;
    const { image: latest, warning } = await this.#resolve(pinned.image);
    await patchSystemImage(store, pinned, {
      checked_at: formatRfc3339(clock.now()),
      ...(warning === '' && { newer_pin: latest === pinned.pin ? '' : latest }),
    });
  }

  /** A dry run omits the platforms, and so uses none of Docker Hub's pulls. */
  #resolve(image: string): ReturnType<typeof queryRegistry> {
    return this.jobs.run((signal) => raceWithAbort(queryRegistry(this.options, image, '', { isDryRun: true }), signal));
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
      await patchSystemImage(store, pinned, { configs });
    }
    return isOnAllManagers;
  }

  #countFailure(image: string): number {
    const failures = (this.#failures.get(image) ?? 0) + 1;
    this.#failures.set(image, failures);
    return failures;
  }
}
