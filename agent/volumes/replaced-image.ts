/**
 * A tag without a digest may lead to another image than before, as after `docker build` on the node. The managers cannot
 * tell, and give the task its slot's anonymous volumes, which then hide the new image's files.
 */
import { swarmError } from '../../lib/errors.js';
import { getImageDigest } from '../../model/image/reference.js';
import { keepsUnderNewImage } from '../../model/volume/anonymous-content.js';
import type { Task } from '../../proto/types.js';
import { containsCode } from './anonymous-content.js';
import type { VolumeEngine } from './engine.js';
import { inspectTaskVolumes } from './task-volumes.js';

/**
 * Returns the names of the caches that the task's new container has from another image. Throws VOLUME_HIDES_IMAGE for a
 * volume with both data and code, but only while the slot's last task runs: after a crash, the old code is better than
 * none.
 */
export async function listCachesOfReplacedImage(
  engine: Pick<VolumeEngine, 'listContainers'> & { client: Pick<VolumeEngine['client'], 'find'> },
  containerId: string,
  { spec, anonymous_volumes, reused_volumes }: Pick<Task, 'spec' | 'anonymous_volumes' | 'reused_volumes'>,
): Promise<string[]> {
  const { image } = spec.container_spec;
  if (getImageDigest(image) !== '') return [];
  const caches: string[] = [];
  for (const volume of [...anonymous_volumes, ...reused_volumes].filter((each) => !keepsUnderNewImage(each))) {
    const { name, target, content } = volume;
    const users = await engine.listContainers({ volume: name }, true);
    const imageId = users.find(({ Id }) => Id === containerId)?.ImageID;
    const others = users.filter(({ ImageID }) => ImageID !== imageId);
    if (content === 'cache' && others.length > 0) caches.push(name);
    else if (others.some(({ State }) => State === 'running')) {
      const mounted = (await inspectTaskVolumes(engine.client, containerId))?.adopted.find(
        (each) => each.name === name,
      );
      if (mounted && (await containsCode(mounted))) throw swarmError('VOLUME_HIDES_IMAGE', { image, target });
    }
  }
  return caches;
}
