/**
 * Rejects changes after which the password of one backup target would protect both the backups of the managers' state
 * and the volumes of workers. Workers get the password of their volumes' target, and must not be able to read the
 * managers' backups. A target's `password_known_to` is 'managers', 'workers', or 'unrecorded' if that is unknown.
 */
import { swarmError } from '../../../lib/errors.js';
import {
  hasSamePassword,
  isTargetUsedByServices,
  hasWorkers,
  holdsManagersBackups,
  getPasswordExposure,
  findReservingTarget,
  findPasswordSharingProblem,
  describePasswordReservation,
} from '../../../model/volume/target-passwords.js';
import type { BackupTarget } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { specError } from './errors.js';

/**
 * Throws if the backup policy of a volume or a stack may not use the target. `findReservingTarget` finds a target that
 * stores the managers' backups under the same password. It does not throw if services already use the target, so that
 * their deploys still work. `swarm status` then reports the problem.
 */
export function checkTargetUsableForVolumes(view: StoreView, target: BackupTarget, subject: string): void {
  const managersTarget = findReservingTarget(view, target);
  if (!managersTarget || !hasWorkers(view) || isTargetUsedByServices(view, target)) return;
  const why = `${describePasswordReservation(target.spec, managersTarget.spec)}, so workers do not get its password`;
  throw specError(`${subject}: ${why}. Give volumes a target with another password`);
}

/**
 * Returns a new or changed target, with the record of who knows its password. `isSentToWorker` is true if a worker has
 * just tested the target. A `managers_schedule` means that the target stores the managers' backups.
 * Throws TARGET_SHARED.
 */
export function withPasswordChecked(view: StoreView, requested: BackupTarget, isSentToWorker = false): BackupTarget {
  const old = view.backupTargets.get(requested.id);
  const startsManagerBackups = requested.spec.managers_schedule !== '' && !old?.spec.managers_schedule;
  // Whether those who knew the old password still count as knowing it. That is so even after a change of the password,
  // if the target has the managers' backups: a new password only re-encrypts the key of a repository, and whoever had
  // the old one may have kept that key.
  const keepsOldExposure = old && (hasSamePassword(old.spec, requested.spec) || holdsManagersBackups(old));
  const recorded = {
    ...requested,
    password_known_to: isSentToWorker ? 'workers' : keepsOldExposure ? getPasswordExposure(view, old) : 'managers',
  } as const;
  const knownTo = getPasswordExposure(view, recorded);
  const target = {
    ...recorded,
    password_known_to: knownTo === 'unrecorded' && startsManagerBackups ? 'managers' : knownTo,
  };

  const allTargets = [target, ...[...view.backupTargets.values()].filter(({ id }) => id !== target.id)];
  const { nodes, services, volumes } = view;
  const after = { nodes, services, volumes, backupTargets: allTargets };
  const wasShared = (stored?: BackupTarget): boolean =>
    stored !== undefined && findPasswordSharingProblem(view, stored) !== undefined;
  const newlyShared = allTargets.find(
    (each) =>
      findPasswordSharingProblem(after, each) &&
      ((each === target && startsManagerBackups) || !wasShared(view.backupTargets.get(each.id))),
  );
  if (newlyShared) throw swarmError('TARGET_SHARED', { name: newlyShared.spec.name });
  return target;
}
