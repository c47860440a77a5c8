/**
 * Changes the owner of a PostgreSQL standby's data volume to the user of its container. That volume is called the
 * "clone", since it is filled from the primary. The agent must do this for three reasons: a new volume gets its owner
 * from the image, PostgreSQL refuses a data folder that belongs to another user, and a container that does not run as
 * root cannot change the owner itself.
 */
import { existsSync } from 'node:fs';
import { lchown } from 'node:fs/promises';
import { getErrorMessage, swarmError } from '../../lib/errors.js';
import { formatStandbyName, isStandby } from '../../model/volume/standby.js';
import type { Task } from '../../proto/types.js';
import { resolveContainerUser } from '../project/container-user.js';
import type { FileOwnerIds } from '../project/safe-tree.js';
import type { VolumeEngine } from './engine.js';

/**
 * Changes the owner, if the task is a standby: both the labels and the name prefix of its service must say so. `root`
 * has the host's uid and gid for the containers' root user, which are not 0 with user namespaces. Throws
 * STANDBY_FAILED.
 */
export type ChownClone = (task: Task, containerId: string, root: FileOwnerIds) => Promise<void>;

export const createCloneChowner =
  (engine: Pick<VolumeEngine, 'client' | 'findVolume'>): ChownClone =>
  async ({ service_labels, service_name, node_id }, containerId, root) => {
    if (!isStandby(service_labels) || !service_name.startsWith(formatStandbyName(''))) return;
    const { uid, gid } = await resolveContainerUser(engine.client, containerId);
    const volume = uid === 0 ? undefined : await engine.findVolume(`${service_name}-${node_id}`);
    // A folder that swarmd cannot access is skipped here. The managers report that problem.
    if (!volume || !existsSync(volume.Mountpoint)) return;
    await lchown(volume.Mountpoint, root.uid + uid, root.gid + gid).catch((cause: unknown) => {
      throw swarmError(
        'STANDBY_FAILED',
        { why: `cannot give its volume to the user ${uid}: ${getErrorMessage(cause)}` },
        { cause },
      );
    });
  };
