/** Calls from a manager to a node about the disk space that images use. */
import type { Millis } from '../../../lib/clock.js';

export interface DiskCalls {
  /**
   * Removes the images built by `swarm stack deploy --build` that are not in `needed`, unless a container uses them or
   * a deploy may be about to need them. If an image was spared for a deploy, `again` says when to repeat the call in
   * order to remove it.
   */
  'image-clean': { request: { needed: string[] }; result: { again?: Millis } };
  /** Whether an image of this size, as an engine reports it, would leave enough free space. */
  'image-room': { request: { bytes: number }; result: { fits: boolean } };
}
