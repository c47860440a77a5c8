/**
 * Changes the owner of a PostgreSQL standby's volume (the "clone") to the user of its container. A new volume gets its
 * owner from the image, PostgreSQL refuses another user's folder, and only root could change the owner from within the
 * container.
 */
import { existsSync } from 'node:fs';
import { lchown } from 'node:fs/promises';
import { messageOf, swarmError } from '../../lib/errors.js';
import { standbyName, isStandby } from '../../model/volume/standby.js';
import type { Task } from '../../proto/types.js';
import { userOf } from '../project/container-user.js';
import type { Owner } from '../project/safe-tree.js';
import type { VolumeEngine } from './engine.js';

/**
 * Does nothing for a task that is not a standby. `root` is the user on this host that is root in containers. Throws
 * STANDBY_FAILED.
 */
export type ChownClone = (task: Task, containerId: string, root: Owner) => Promise<void>;

export const cloneChowner =
  (engine: Pick<VolumeEngine, 'client' | 'named'>): ChownClone =>
  async ({ service_labels, service_name, node_id }, containerId, root) => {
    if (!isStandby(service_labels) || !service_name.startsWith(standbyName(''))) return;
    const { uid, gid } = await userOf(engine.client, containerId);
    const volume = uid === 0 ? undefined : await engine.named(`${service_name}-${node_id}`);
    // A folder that swarmd cannot access is skipped here. The managers report that problem.
    if (!volume || !existsSync(volume.Mountpoint)) return;
    await lchown(volume.Mountpoint, root.uid + uid, root.gid + gid).catch((cause: unknown) => {
      throw swarmError(
        'STANDBY_FAILED',
        { why: `cannot give its volume to the user ${uid}: ${messageOf(cause)}` },
        { cause },
      );
    });
  };
