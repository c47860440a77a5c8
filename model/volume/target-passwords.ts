/**
 * Keeps workers from learning the password of the managers' backups (the backups of the cluster's state). Pure.
 *
 * A worker that backs up a volume gets the password of the backup target, which opens every restic repository there. A
 * separate key for each repository would not help: a worker can write to the target, and so replace the repository that
 * a manager opens with its own. So one password serves either the managers or the workers, and each rule applies to all
 * targets that have the same password.
 */
import type { BackupTarget, BackupTargetSpec, Node, Service, Volume } from '../../proto/types.js';
import { specUsesBackupTarget } from '../stack/backup.js';
import { parseTargetAddress, extractTargetAddress } from './repository.js';

export interface PasswordView {
  nodes: { get(id: string): Node | undefined; values(): Iterable<Node> };
  services: { values(): Iterable<Service> };
  volumes: { values(): Iterable<Volume> };
  backupTargets: { values(): Iterable<BackupTarget> };
}

/** A manager has all credentials on its disk, and a node that is being promoted is about to get them. */
export const isOrBecomesManager = (node: Node | undefined): boolean =>
  node !== undefined && (node.spec.role === 'manager' || node.manager_status !== null);

export const hasWorkers = ({ nodes }: PasswordView): boolean => ![...nodes.values()].every(isOrBecomesManager);

/**
 * Whether the target has backups of the managers, or will get some. They remain after their schedule is removed, and
 * even a failed attempt may have stored one. `last_turn` is set once a scheduled backup has been handled.
 */
export const holdsManagersBackups = ({ spec, managers_status }: BackupTarget): boolean =>
  spec.managers_schedule !== '' || managers_status.last_turn !== '';

export const hasSamePassword = (a: BackupTargetSpec, b: BackupTargetSpec): boolean =>
  Boolean(a.credentials?.password) && a.credentials?.password === b.credentials?.password;

/**
 * Returns `target`, and the other targets with the same password. `target` may be new or modified, and not stored yet.
 */
const listTargetsWithSamePassword = ({ backupTargets }: PasswordView, target: BackupTarget): BackupTarget[] => [
  target,
  ...[...backupTargets.values()].filter(({ id, spec }) => id !== target.id && hasSamePassword(spec, target.spec)),
];

export const isTargetUsedByServices = ({ services }: PasswordView, { spec: { name } }: BackupTarget): boolean =>
  [...services.values()].some(({ spec }) => specUsesBackupTarget(spec, name));

const listTargetVolumes = (view: PasswordView, target: BackupTarget): Volume[] =>
  [...view.volumes.values()].filter(
    (volume) => volume.policy.backup?.target === target.spec.name || hasUsedTarget(volume, target),
  );

export const hasUsedTarget = ({ backup_status: { repository, restored } }: Volume, { spec }: BackupTarget): boolean =>
  restored?.target === spec.name ||
  (repository !== '' && extractTargetAddress(repository) === parseTargetAddress(spec.address).text);

/**
 * Returns which nodes have received the password through this target. 'unrecorded' means that no worker has so far, but
 * that the password was never reserved for the managers either. That ends when no volume needs the target.
 */
function inferTargetExposure(view: PasswordView, target: BackupTarget): BackupTarget['password_known_to'] {
  if (target.password_known_to !== 'unrecorded') return target.password_known_to;
  return listTargetVolumes(view, target).length > 0 || isTargetUsedByServices(view, target) ? 'unrecorded' : 'managers';
}

/** Returns which nodes have received the target's password, through any target that has this password. */
export function getPasswordExposure(view: PasswordView, target: BackupTarget): BackupTarget['password_known_to'] {
  const all = listTargetsWithSamePassword(view, target).map((other) => inferTargetExposure(view, other));
  return (['workers', 'unrecorded'] as const).find((exposure) => all.includes(exposure)) ?? 'managers';
}

/**
 * Returns the target with the managers' backups for which the password of `target` is reserved. Returns undefined if
 * workers may get the password. That is also the case if it serves both purposes already, since its backups must go
 * on.
 */
export function findReservingTarget(view: PasswordView, target: BackupTarget): BackupTarget | undefined {
  const reservingTarget = listTargetsWithSamePassword(view, target).find(holdsManagersBackups);
  return reservingTarget && getPasswordExposure(view, target) === 'managers' ? reservingTarget : undefined;
}

/**
 * Returns the problem of a target that holds the managers' backups, if any.
 * - `exposed`: workers have its password, or will get it.
 * - `blocking`: volumes need its password, and so cannot be backed up on a worker.
 */
export function findPasswordSharingProblem(
  view: PasswordView,
  target: BackupTarget,
): 'exposed' | 'blocking' | undefined {
  if (!holdsManagersBackups(target)) return undefined;
  const exposure = getPasswordExposure(view, target);
  if (exposure === 'workers') return 'exposed';
  if (!hasWorkers(view)) return undefined;
  if (exposure === 'unrecorded') return 'exposed';
  return listTargetsWithSamePassword(view, target).some((other) => isTargetUsedByServices(view, other))
    ? 'blocking'
    : undefined;
}

export const describePasswordReservation = ({ name }: BackupTargetSpec, reservingTarget: BackupTargetSpec): string =>
  name === reservingTarget.name
    ? `the target ${name} has the managers' backups`
    : `the target ${name} has the same password as ${reservingTarget.name}, which has the managers' backups`;
