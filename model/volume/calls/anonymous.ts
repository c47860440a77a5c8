/** Calls from a manager to a node about anonymous volumes. */
import type { AnonymousVolume } from '../../../proto/gen/swarm/v1/AnonymousVolume.js';
import type { ImageVolumes } from '../../../proto/gen/swarm/v1/ImageVolumes.js';

export interface AnonymousCalls {
  /**
   * With `services`, returns the anonymous volumes of these services' running tasks. Without it, returns those of all
   * tasks, and the anonymous volumes that the node has kept after their tasks exited.
   */
  'anonymous-volumes': { request: { services?: string[] }; result: { volumes: AnonymousVolume[] } };
  /** Returns what these images declare. Pulls nothing, and omits images that the node lacks. */
  'image-volumes': { request: { images: string[] }; result: { images: ImageVolumes[] } };
}
