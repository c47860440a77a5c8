/**
 * Removes images of earlier versions when the engine's disk is nearly full, because a full disk stops every update.
 *
 * Watches: the free space. Never: removes an image that has a tag, because a user may have built or named it, nor one
 * that a container uses. That includes containers that have ended, so that a rollback finds its image.
 */
import type { Clock, Millis } from '../../lib/clock.js';
import type { DiskSpace } from '../../lib/disk.js';
import { hasCode, messageOf } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { Log } from '../../lib/log.js';
import { digestOf } from '../../model/image/reference.js';
import type { Engine } from '../engine/engine.js';
import { pause } from '../pause.js';

const LOOK_EVERY: Millis = 600_000;
/** Frees somewhat more space than necessary, so that the next removal is not due soon. */
const MARGIN = 1.25;

export interface RoomOptions {
  engine: Pick<Engine, 'untaggedImages' | 'removeImage'>;
  /** Returns the space on the disk with the engine's images. */
  space: () => DiskSpace;
  /** Whether a task of this node uses the image. Its container may not exist yet. */
  isNeeded: (digest: string) => boolean;
  clock: Clock;
  log: Log;
}

/** Runs until `signal` is aborted. */
export async function keepRoomForImages(options: RoomOptions, signal: AbortSignal): Promise<void> {
  const { clock, log } = options;
  while (!signal.aborted) {
    try {
      await makeRoom(options, signal);
    } catch (error) {
      log.warn({ err: messageOf(error) }, 'cannot remove images of earlier versions, and the disk is nearly full');
    }
    await pause(clock, LOOK_EVERY, signal);
  }
}

async function makeRoom({ engine, space, isNeeded, log }: RoomOptions, signal: AbortSignal): Promise<void> {
  if (!isShort(space())) return;
  const removed: string[] = [];
  let refusal: unknown;
  for (const image of await engine.untaggedImages()) {
    if (signal.aborted || !isShort(space(), MARGIN)) break;
    if (isNeeded(digestOf(image))) continue;
    try {
      if (await engine.removeImage(image)) removed.push(image);
    } catch (error) {
      if (!hasCode(error, 'ENGINE_REFUSED')) throw error;
      refusal = error; // this image is refused; others may be removable
    }
  }
  if (removed.length > 0) log.info({ removed }, 'the disk was nearly full: images of earlier versions are removed');
  if (refusal) throw refusal as Error;
}

function isShort({ size, free }: DiskSpace, margin = 1): boolean {
  return free < margin * Math.min(limits.images_free_share * size, limits.images_free_bytes);
}
