/**
 * Garbage-collects the container images of services' earlier versions when the engine's disk is nearly full, because a
 * full disk stops every update.
 *
 * It runs when the free space falls below a reserve, and when a pull fails for lack of space.
 * It never removes an image that has a tag, because a user may have built or named it, or an image that a container
 * uses. That includes exited containers, so that a rollback finds its image.
 */
import { pause, type Clock, type Millis } from '../../lib/clock.js';
import { isDiskFull, type DiskSpace } from '../../lib/disk.js';
import { hasCode, getErrorMessage } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { Log } from '../../lib/log.js';
import { getImageDigest } from '../../model/image/reference.js';
import type { Engine } from '../engine/engine.js';
import type { NodeCallHandlers } from '../server/calls.js';

const CHECK_INTERVAL: Millis = 600_000;
/** Frees somewhat more space than necessary, so that the next removal is not due soon. */
const RESERVE_MARGIN = 1.25;
/** containerd reports the compressed size of an image, and also stores its unpacked layers. */
const UNPACKED_SIZE_FACTOR = 4;

export interface ImageGarbageCollectorOptions {
  engine: Pick<Engine, 'listUntaggedImages' | 'removeImage' | 'pullImage'>;
  /** Returns the space on the disk that contains a folder. If undefined, no images are removed. */
  disk: ((folder: string) => DiskSpace) | undefined;
  /** Whether a task of this node uses the image. The task's container may not exist yet. */
  isNeeded: (digest: string) => boolean;
  clock: Clock;
  log: Log;
}

/** Returns how many bytes should stay free: a share of the disk's size, up to a fixed maximum. */
const computeReserve = ({ size }: DiskSpace): number =>
  Math.min(limits.images_free_share * size, limits.images_free_bytes);

export class ImageGarbageCollector {
  /** Answers a manager's question whether an image of `bytes` fits on the disk without using up the reserve. */
  readonly calls: NodeCallHandlers<'image-room'> = {
    'image-room': ({ bytes }) => {
      const space = this.#getSpace?.();
      return Promise.resolve({
        fits:
          space !== undefined && space.free - UNPACKED_SIZE_FACTOR * bytes >= RESERVE_MARGIN * computeReserve(space),
      });
    },
  };
  readonly #options: ImageGarbageCollectorOptions;
  #getSpace: (() => DiskSpace) | undefined;
  #removalCount = 0;

  constructor(options: ImageGarbageCollectorOptions) {
    this.#options = options;
  }

  /**
   * Checks the free space periodically. The first call runs until `signal` is aborted. Later calls only update the
   * folder of the engine's images.
   */
  async watch(folder: string, signal: AbortSignal): Promise<void> {
    const { disk, clock } = this.#options;
    if (!disk) return;
    const isFirst = this.#getSpace === undefined;
    this.#getSpace = () => disk(folder);
    if (!isFirst) return;
    while (!signal.aborted) {
      await this.#freeSpace(
        (space) => (space.free < computeReserve(space) ? RESERVE_MARGIN * computeReserve(space) : 0),
        signal,
      );
      await pause(clock, CHECK_INTERVAL, signal);
    }
  }

  /**
   * Pulls an image, and frees space and retries while the disk is full. The size of an image is unknown before the
   * pull, so each retry aims for at least twice as much free space.
   */
  async pullImage(...args: Parameters<Engine['pullImage']>): Promise<void> {
    for (;;) {
      const before = this.#removalCount;
      try {
        return await this.#options.engine.pullImage(...args);
      } catch (error) {
        if (!isDiskFull(error)) throw error;
        await this.#freeSpace((space) => 2 * Math.max(space.free, computeReserve(space)));
        if (this.#removalCount === before) throw error;
      }
    }
  }

  /** `computeGoal` returns the number of bytes that should be free. */
  async #freeSpace(computeGoal: (getSpace: DiskSpace) => number, signal?: AbortSignal): Promise<void> {
    const getSpace = this.#getSpace;
    if (!getSpace) return;
    try {
      const goal = computeGoal(getSpace());
      await this.#removeUntil(() => signal?.aborted === true || getSpace().free >= goal);
    } catch (error) {
      const fields = { err: getErrorMessage(error) };
      this.#options.log.warn(fields, 'cannot remove images of earlier versions, and the disk is nearly full');
    }
  }

  async #removeUntil(isDone: () => boolean): Promise<void> {
    const { engine, isNeeded, log } = this.#options;
    if (isDone()) return;
    const removed: string[] = [];
    let removalError: unknown;
    for (const image of await engine.listUntaggedImages()) {
      if (isDone()) break;
      try {
        if (isNeeded(getImageDigest(image)) || !(await engine.removeImage(image))) continue;
        removed.push(image);
        this.#removalCount++;
      } catch (error) {
        if (!hasCode(error, 'ENGINE_REFUSED')) throw error;
        removalError = error; // other images may still be removable
      }
    }
    if (removed.length > 0) log.info({ removed }, 'the disk was nearly full: images of earlier versions are removed');
    if (removalError) throw removalError as Error;
  }
}
