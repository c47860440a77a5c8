/** Refuses replicas that would be several servers on the files of one volume. */
import { swarmError } from '../../../lib/errors.js';
import { findDatabase } from '../../../model/dataset/writers.js';
import { isDatabasePath } from '../../../model/directories/servers.js';
import { hasDefaultCommand, hasStatefulImage } from '../../../model/directories/programs.js';
import {
  adviseOnSharing,
  expectsNoOtherWriter,
  findMountOverlaps,
  isConflict,
  toWorkload,
  type WorkloadMount,
} from '../../../model/directories/sharing.js';
import { isSharedBy, resolveSharing, type SharingService } from '../../../model/volume/binding.js';
import { withSharing } from '../../../model/volume/default-sharing.js';
import { buildFirstSlotTask } from '../../../model/volume/policy.js';
import type { ServiceSpec } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';

/**
 * Throws VOLUME_HAS_SERVER, unless the stored service already is in that state. Rollbacks and restores are not checked:
 * they must succeed, and the scheduler holds a second server.
 */
export function checkServerReplicas(view: StoreView, spec: ServiceSpec): void {
  const stored = view.services.byName(spec.name);
  const existing = stored ? listContestedMounts(view, stored).map(({ source }) => source) : [];
  const next = withSharing(view, stored, { spec });
  const mount = listContestedMounts(view, next).find(({ source }) => !existing.includes(source));
  if (!mount) return;
  const isKnownServer = mount.dataPath !== undefined || findDatabase(view, spec.name, mount, []) !== undefined;
  const conflict = [
    `the replicas of ${spec.name} would be several servers on the files of the volume ${mount.source}, so use one replica`,
    `For a separate store in each, put {{.Task.Slot}} into the volume's name`,
    ...(isKnownServer ? [] : [adviseOnSharing(mount)]),
  ].join('. ');
  throw swarmError('VOLUME_HAS_SERVER', { conflict });
}

/**
 * Besides known servers, this guesses by the image and the target. The replicas of a new service start together, before
 * any node has seen a database's files, so nothing else would hold the second one.
 */
function listContestedMounts(view: StoreView, service: SharingService): WorkloadMount[] {
  const task = buildFirstSlotTask(service.spec);
  const workload = toWorkload(task, service);
  const spec = resolveSharing(service);
  const shared = workload.mounts.filter(({ source, isSoleTask }) => !isSoleTask && isSharedBy(spec, source));
  if (shared.length === 0) return [];
  const { container } = workload;
  const conflicts = findMountOverlaps(workload, workload, undefined, view).filter(isConflict);
  const mayBeServer = (mount: WorkloadMount): boolean =>
    expectsNoOtherWriter(mount) &&
    (hasStatefulImage(container) || (isDatabasePath(mount.target) && hasDefaultCommand(container)));
  const holdsServerData = (mount: WorkloadMount): boolean => conflicts.some(({ own }) => own.target === mount.target);
  return shared.filter((mount) => holdsServerData(mount) || mayBeServer(mount));
}
