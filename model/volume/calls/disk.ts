import type { Millis } from '../../../lib/clock.js';

export interface DiskCalls {
  /**
   * Removes the images of `--build` that are not in `needed`, unless a container has them or a deploy may be about to
   * need them. `again`: when the next of the latter can go. Missing if none waits.
   */
  'image-clean': { request: { needed: string[] }; result: { again?: Millis } };
  /** Whether an image of this size, as an engine reports it, would leave enough free space. */
  'image-room': { request: { bytes: number }; result: { fits: boolean } };
}
