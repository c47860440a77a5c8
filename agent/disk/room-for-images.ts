/**
 * Garbage-collects the images of earlier versions when the engine's disk is nearly full, because a full disk stops
 * every update.
 *
 * Watches: the free space, and pulls that fail for lack of space.
 * Never: removes an image that has a tag, because a user may have built or named it, or an image that a container uses.
 * That includes exited containers, so that a rollback finds its image.
 */
import { pause, type Clock, type Millis } from '../../lib/clock.js';
import { isDiskFull, type DiskSpace } from '../../lib/disk.js';
import { hasCode, messageOf } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { Log } from '../../lib/log.js';
import { digestOf } from '../../model/image/reference.js';
import type { Engine } from '../engine/engine.js';
import type { CallHandlers } from '../server/calls.js';

const LOOK_EVERY: Millis = 600_000;
/** Frees somewhat more space than necessary, so that the next removal is not due soon. */
const MARGIN = 1.25;
/** containerd reports the compressed size of an image, and also stores its unpacked layers. */
const UNPACKED = 4;

export interface RoomOptions {
  engine: Pick<Engine, 'untaggedImages' | 'removeImage' | 'pullImage'>;
  /** Returns the space on the disk that contains a folder. If undefined, no images are removed. */
  disk?: (folder: string) => DiskSpace;
  /** Whether a task of this node uses the image. The task's container may not exist yet. */
  isNeeded: (digest: string) => boolean;
  clock: Clock;
  log: Log;
}

const reserveOf = ({ size }: DiskSpace): number => Math.min(limits.images_free_share * size, limits.images_free_bytes);

export class RoomForImages {
  readonly calls: CallHandlers<'image-room'> = {
    'image-room': ({ bytes }) => {
      const space = this.#space?.();
      return Promise.resolve({
        fits: space !== undefined && space.free - UNPACKED * bytes >= MARGIN * reserveOf(space),
      });
    },
  };
  readonly #options: RoomOptions;
  #space: (() => DiskSpace) | undefined;
  #removals = 0;

  constructor(options: RoomOptions) {
    this.#options = options;
  }

  /**
   * Checks the free space periodically. The first call runs until `signal` is aborted. Later calls only update the
   * folder of the engine's images.
   */
  async watch(folder: string, signal: AbortSignal): Promise<void> {
    const { disk, clock } = this.#options;
    if (!disk) return;
    const isFirst = this.#space === undefined;
    this.#space = () => disk(folder);
    if (!isFirst) return;
    while (!signal.aborted) {
      await this.#free((space) => (space.free < reserveOf(space) ? MARGIN * reserveOf(space) : 0), signal);
      await pause(clock, LOOK_EVERY, signal);
    }
  }

  /**
   * Pulls an image, and frees space and retries while the disk is full. The size of an image is unknown before the
   * pull, so each retry aims for at least twice as much free space.
   */
  async pullImage(...pull: Parameters<Engine['pullImage']>): Promise<void> {
    for (;;) {
      const before = this.#removals;
      try {
        return await this.#options.engine.pullImage(...pull);
      } catch (error) {
        if (!isDiskFull(error)) throw error;
        await this.#free((space) => 2 * Math.max(space.free, reserveOf(space)));
        if (this.#removals === before) throw error;
      }
    }
  }

  /** `computeGoal` returns the number of bytes that should be free. */
  async #free(goalOf: (space: DiskSpace) => number, signal?: AbortSignal): Promise<void> {
    const space = this.#space;
    if (!space) return;
    try {
      const goal = goalOf(space());
      await this.#removeUntil(() => signal?.aborted === true || space().free >= goal);
    } catch (error) {
      const facts = { err: messageOf(error) };
      this.#options.log.warn(facts, 'cannot remove images of earlier versions, and the disk is nearly full');
    }
  }

  async #removeUntil(isDone: () => boolean): Promise<void> {
    const { engine, isNeeded, log } = this.#options;
    if (isDone()) return;
    const removed: string[] = [];
    let refusal: unknown;
    for (const image of await engine.untaggedImages()) {
      if (isDone()) break;
      try {
        if (isNeeded(digestOf(image)) || !(await engine.removeImage(image))) continue;
        removed.push(image);
        this.#removals++;
      } catch (error) {
        if (!hasCode(error, 'ENGINE_REFUSED')) throw error;
        refusal = error; // other images may still be removable
      }
    }
    if (removed.length > 0) log.info({ removed }, 'the disk was nearly full: images of earlier versions are removed');
    if (refusal) throw refusal as Error;
  }
}
