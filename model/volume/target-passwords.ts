/**
 * Keeps the password of the managers' backups from workers. Pure.
 *
 * A worker that backs up a volume gets the password of its target, which opens every repository there. A second key for
 * each repository would not do: a worker can write to the target, and so swap the repository that a manager opens. So
 * one password serves either the managers or the workers, and all rules are about the targets that have the same one.
 */
import type { BackupTarget, BackupTargetSpec, Node, Service, Volume } from '../../proto/types.js';
import { usesTarget } from '../stack/backup.js';
import { parseAddress, targetAddressOf } from './repository.js';

export interface PasswordView {
  nodes: { get(id: string): Node | undefined; values(): Iterable<Node> };
  services: { values(): Iterable<Service> };
  volumes: { values(): Iterable<Volume> };
  backupTargets: { values(): Iterable<BackupTarget> };
}

/** Such a node has all credentials on its disk, or is about to get them. */
export const hasStore = (node: Node | undefined): boolean =>
  node !== undefined && (node.spec.role === 'manager' || node.manager_status !== null);

export const hasWorkers = ({ nodes }: PasswordView): boolean => ![...nodes.values()].every(hasStore);

/** The backups stay when their schedule ends. Even a run that has failed may have stored one. */
export const holdsManagers = ({ spec, managers_status }: BackupTarget): boolean =>
  spec.managers_schedule !== '' || managers_status.last_turn !== '';

export const hasSamePassword = (a: BackupTargetSpec, b: BackupTargetSpec): boolean =>
  Boolean(a.credentials?.password) && a.credentials?.password === b.credentials?.password;

/** Returns the target, and the others that have its password. It may be one that is not stored, or not in this form. */
const groupOf = ({ backupTargets }: PasswordView, target: BackupTarget): BackupTarget[] => [
  target,
  ...[...backupTargets.values()].filter(({ id, spec }) => id !== target.id && hasSamePassword(spec, target.spec)),
];

export const hasServices = ({ services }: PasswordView, { spec: { name } }: BackupTarget): boolean =>
  [...services.values()].some(({ spec }) => usesTarget(spec, name));

const volumesOf = (view: PasswordView, target: BackupTarget): Volume[] =>
  [...view.volumes.values()].filter(
    (volume) => volume.policy.backup?.target === target.spec.name || hasUsed(volume, target),
  );

const hasUsed = ({ backup_status: { repository, restored } }: Volume, { spec }: BackupTarget): boolean =>
  restored?.target === spec.name ||
  (repository !== '' && targetAddressOf(repository) === parseAddress(spec.address).text);

/**
 * Returns who has got the password. Older versions have not recorded that, so the volumes must tell. It stays
 * `unrecorded` if the target is for volumes that no worker has backed up so far.
 */
function knownTo(view: PasswordView, target: BackupTarget): BackupTarget['password_known_to'] {
  if (target.password_known_to !== 'unrecorded') return target.password_known_to;
  const volumes = volumesOf(view, target);
  const wasOnWorker = ({ node_id, copies }: Volume): boolean =>
    [node_id, ...copies.map((copy) => copy.node_id)].some((id) => id !== '' && !hasStore(view.nodes.get(id)));
  if (volumes.some((volume) => hasUsed(volume, target) && wasOnWorker(volume))) return 'workers';
  return volumes.length > 0 || hasServices(view, target) ? 'unrecorded' : 'managers';
}

/** Returns the same for the password of the target, which others may have too. */
export function passwordKnownTo(view: PasswordView, target: BackupTarget): BackupTarget['password_known_to'] {
  const all = groupOf(view, target).map((each) => knownTo(view, each));
  return (['workers', 'unrecorded'] as const).find((who) => all.includes(who)) ?? 'managers';
}

/**
 * Returns the target with the managers' backups for which the password of this one is reserved. Undefined: workers may
 * get it. They also may if an older version has used it for both, since an upgrade must end no backups.
 */
export function reservedFor(view: PasswordView, target: BackupTarget): BackupTarget | undefined {
  const holder = groupOf(view, target).find(holdsManagers);
  return holder && passwordKnownTo(view, target) === 'managers' ? holder : undefined;
}

/**
 * Returns what is wrong with a target that holds the managers' backups. `exposed`: workers have its password, or will
 * get it. `blocking`: volumes need its password, and so cannot be backed up on a worker.
 */
export function sharingOf(view: PasswordView, target: BackupTarget): 'exposed' | 'blocking' | undefined {
  if (!holdsManagers(target)) return undefined;
  const who = passwordKnownTo(view, target);
  if (who === 'workers') return 'exposed';
  if (!hasWorkers(view)) return undefined;
  if (who === 'unrecorded') return 'exposed';
  return groupOf(view, target).some((each) => hasServices(view, each)) ? 'blocking' : undefined;
}

export const whyReserved = ({ name }: BackupTargetSpec, holder: BackupTargetSpec): string =>
  name === holder.name
    ? `the target ${name} has the managers' backups`
    : `the target ${name} has the same password as ${holder.name}, which has the managers' backups`;
