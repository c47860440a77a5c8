/** Validates services whose volume has `x-standby`, which keeps a synchronous replica of a database on another node. */
import { listUnsharedFolders } from '../../../model/host-paths/binds.js';
import { formatSetting } from '../../../model/service/label-settings.js';
import { listClusterNetworks } from '../../../model/network/needs.js';
import { isReproducibleVolume } from '../../../model/project/mounts.js';
import { listLocalVolumes } from '../../../model/service/local-volumes.js';
import { isJob } from '../../../model/service/mode.js';
import { getEffectiveVolumePolicy } from '../../../model/stack/backup.js';
import { findUntrackedReason } from '../../../model/volume/policy.js';
import { findUnmetStandbyRequirement } from '../../../model/volume/standby-requirements.js';
import { shouldHaveStandby } from '../../../model/volume/standby.js';
import type { ServiceSpec } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { getEffectiveRole } from '../objects/role.js';
import { specError } from './errors.js';

/** With fewer managers, losing one host may also lose the quorum, so that no failover could be recorded. */
const MANAGERS_MIN = 3;

export const requestsStandby = ({ volumes }: ServiceSpec): boolean => volumes.some(({ standby }) => standby);

/**
 * Throws if the service cannot have a standby for a volume that asks for one. `isInPod`: its tasks join another
 * service's network namespace. `otherVolumes`: its other local volumes whose data cannot be recreated.
 * `untrackedReason`: why the managers do not track which node has the volume. `isShared`: several tasks may use the
 * volume at once. `mayStartEmpty`: after the loss of its node, the service may start on an empty volume.
 * `backupMethod`: the way in which the volume is backed up.
 */
export function checkStandby(spec: ServiceSpec): void {
  const { mode, autoscale, task_template: task } = spec;
  const { command, args, mounts } = task.container_spec;
  for (const { source, shared_by_tasks, on_loss } of spec.volumes.filter(({ standby }) => standby)) {
    const reason =
      findUnmetStandbyRequirement({
        isSingle: !mode.global && !isJob(spec) && !autoscale && (mode.replicated?.replicas ?? 1) <= 1,
        isInPod: task.network_owner !== '',
        hasOverlay: listClusterNetworks(task).length > 0,
        entrypoint: command,
        args,
        labels: spec.labels,
        isReadOnly: mounts.every((mount) => mount.source !== source || mount.read_only),
        hasSubpath: mounts.some((mount) => mount.source === source && mount.volume_options?.subpath),
        otherVolumes: listLocalVolumes(task).filter(
          (name) => name !== source && !isReproducibleVolume({ spec: task }, spec, name),
        ),
        untrackedReason: findUntrackedReason(spec, source),
        isShared: shared_by_tasks,
        mayStartEmpty: on_loss === 'empty',
        backupMethod: getEffectiveVolumePolicy(spec, source)?.backup?.method,
      }) ?? findHostFolderProblem(spec);
    if (reason !== undefined) throw specError(`volume ${source} cannot have x-standby: ${reason}`);
  }
}

/**
 * Returns why a writable bind mount rules out a standby, or undefined. Such a mount ties the service to its node, so
 * the standby could never take over. A label can declare that the folder of any node will do.
 */
function findHostFolderProblem(spec: ServiceSpec): string | undefined {
  const [folder] = listUnsharedFolders(spec);
  return (
    folder &&
    `the service may write to ${folder} on its host, so it would wait for that node. Mount the path read-only, ` +
      `or add ${formatSetting('x-shared-paths', [folder])} if any node's will do`
  );
}

/**
 * Called before the cluster's setting `exec`, which allows commands in containers, is turned off. Throws if a volume
 * has a standby, because the managers configure its primary by running commands in the container. Without those
 * commands, a primary would wait forever for a lost standby.
 */
export function checkExecForStandby(view: StoreView): void {
  const volume = [...view.volumes.values()].find(
    (each) => shouldHaveStandby(each) || (each.in_use && each.standby?.service),
  );
  if (volume) throw specError(`exec must stay on for the standby of volume ${volume.name}. Remove its x-standby first`);
}

/**
 * Checks that the cluster can run a standby, but only when a user adds `x-standby`. Later deploys, automatic rollbacks
 * and restores must also work in a swarm that has lost managers.
 */
export function checkClusterForStandby(view: StoreView, spec: ServiceSpec, before?: ServiceSpec): void {
  if (!requestsStandby(spec) || (before && requestsStandby(before))) return;
  if (view.cluster()?.spec.exec_off)
    throw specError('x-standby runs commands in the database\'s container. Allow that with "swarm update --exec=on"');
  const managers = [...view.nodes.values()].filter((node) => getEffectiveRole(node) === 'manager').length;
  if (managers < MANAGERS_MIN)
    throw specError(
      `x-standby needs ${MANAGERS_MIN} managers to fail over after the loss of any host, but the swarm has ${managers}. ` +
        'Add more with "swarm node promote NODE"',
    );
}
