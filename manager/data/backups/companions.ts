/**
 * Decides which volumes share a backup outside a backup set. A task's rows and files must be of one moment, also if
 * each of its volumes has its own `x-backup`. Pure.
 */
import { formatRfc3339 } from '../../../lib/clock.js';
import { isBeingBackedUp } from '../../../model/volume/activity.js';
import { volumeAllows } from '../../../model/volume/arbiter.js';
import { isBuiltIn } from '../../../model/volume/built-in.js';
import { selectBackupCompanions } from '../../../model/volume/companion-policies.js';
import type { Volume } from '../../../proto/types.js';
import { withOperation } from '../../rules/volumes/operation.js';
import type { StoreMoment, StoreView } from '../../store/types.js';
import { findBackupRefusal, planBackup, planRequestedBackup } from './backup-plan.js';
import { listCompanionVolumes } from './nodes.js';
import { withBackupStatus } from './repository.js';

/**
 * Returns the other volumes that should be backed up with this one. A doubtful volume holds up no other. Default backups
 * stay apart from those in a user's target, which must not depend on a holder or wait for a further freeze.
 */
export function listBackupCompanions(view: StoreView, volume: Volume, { isRequested = false } = {}): Volume[] {
  const node = view.nodes.get(volume.node_id);
  if (!node) return [];
  const others = listCompanionVolumes(view, volume).filter(
    (other) => other.node_id === node.id && isBuiltIn(other.policy.backup) === isBuiltIn(volume.policy.backup),
  );
  const isSound = (each: Volume): boolean =>
    !findBackupRefusal(view, each, isRequested ? planRequestedBackup : planBackup);
  if (others.length === 0 || !isSound(volume)) return [];
  const sound = others.filter(isSound);
  return selectBackupCompanions(volume, sound, ({ policy }) => policy.backup);
}

/**
 * If the volume's backup has just been requested, returns it followed by the companions that now share that operation.
 * The backup counts as a run of their own schedules too. A user's `accept` applies only to the volume that they named.
 */
export function joinCompanions(moment: StoreMoment, volume: Volume): [Volume, ...Volume[]] {
  const { view } = moment;
  const { operation } = volume;
  if (!operation || !isBeingBackedUp(volume)) return [volume];
  const { id, automatic } = operation;
  // Frequent backups would otherwise cancel each restore test of a companion.
  const request = automatic ? 'scheduled backup' : 'backup';
  const companions = listBackupCompanions(view, volume, { isRequested: !automatic }).filter((other) =>
    volumeAllows(view, other, request),
  );
  if (companions.length === 0) return [volume];
  const volumes = [volume, ...companions].map((each) => each.id);
  const joined = companions.map((other) => {
    const hasRun = automatic && other.policy.backup?.schedule;
    const handled = hasRun ? withBackupStatus(other, { last_turn: formatRfc3339(moment.now) }) : other;
    return withOperation(moment, handled, request, { id, kind: 'backup', automatic, volumes });
  });
  return [{ ...volume, operation: { ...operation, volumes } }, ...joined];
}
