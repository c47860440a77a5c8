/**
 * Rejects changes after which one backup target password would protect both the backups of the managers' state and the
 * volumes of workers. Workers get the password of their volumes' target, and must not be able to read the managers'
 * backups.
 */
import { swarmError } from '../../../lib/errors.js';
import { PASSWORDS_LEVEL } from '../../../model/features/table.js';
import {
  hasSamePassword,
  hasServices,
  hasWorkers,
  holdsManagers,
  passwordKnownTo,
  reservedFor,
  sharingOf,
  whyReserved,
} from '../../../model/volume/target-passwords.js';
import type { BackupTarget } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { clusterLevel } from '../objects/levels.js';
import { problem } from './problem.js';

/**
 * Throws if the backup policy of a volume or a stack may not use the target. If services already use it, deploys
 * continue, and `swarm status` reports the problem instead.
 */
export function checkForVolumes(view: StoreView, target: BackupTarget, user: string): void {
  const holder = reservedFor(view, target);
  if (!holder || !hasWorkers(view) || hasServices(view, target)) return;
  const why = `${whyReserved(target.spec, holder.spec)}, so workers do not get its password`;
  throw problem(`${user}: ${why}. Give volumes a target with another password`);
}

/**
 * Returns a new or changed target, with the record of who knows its password. `isSentToWorker` is true if a worker has
 * just tested the target. Throws TARGET_SHARED.
 */
export function withPasswordChecked(view: StoreView, wanted: BackupTarget, isTold = false): BackupTarget {
  const old = view.backupTargets.get(wanted.id);
  const begins = wanted.spec.managers_schedule !== '' && !old?.spec.managers_schedule;
  // A new password only re-encrypts the key of a repository. Whoever had the old password may have kept that key.
  const isSame = old && (hasSamePassword(old.spec, wanted.spec) || holdsManagers(old));
  const own = {
    ...wanted,
    password_known_to: isTold ? 'workers' : isSame ? passwordKnownTo(view, old) : 'managers',
  } as const;
  const who = passwordKnownTo(view, own);
  const target = { ...own, password_known_to: who === 'unrecorded' && begins ? 'managers' : who };

  const all = [target, ...[...view.backupTargets.values()].filter(({ id }) => id !== target.id)];
  const { nodes, services, volumes } = view;
  const after = { nodes, services, volumes, backupTargets: all };
  const wasShared = (stored?: BackupTarget): boolean => stored !== undefined && sharingOf(view, stored) !== undefined;
  const harmed = all.find(
    (each) => sharingOf(after, each) && ((each === target && begins) || !wasShared(view.backupTargets.get(each.id))),
  );
  if (harmed) throw swarmError('TARGET_SHARED', { name: harmed.spec.name });
  return clusterLevel(view) < PASSWORDS_LEVEL ? { ...target, password_known_to: 'unrecorded' } : target;
}
