/** Decides when the backup begins that `swarm volume use` asks for. Until then, no backup has the chosen data. Pure. */
import type { Millis } from '../../../lib/clock.js';
import { shouldHaveNoTasks } from '../../../model/service/stopped.js';
import { volumeAllows } from '../../../model/volume/arbiter.js';
import { isBuiltIn } from '../../../model/volume/built-in.js';
import type { Volume } from '../../../proto/types.js';
import type { ReconcileContext } from '../../rules/tasks/plan.js';
import { listBoundServices } from '../../rules/volumes/find.js';
import { withOperation } from '../../rules/volumes/operation.js';
import type { StoreView } from '../../store/types.js';
import { canBackUp, findServingTask } from './backup-plan.js';
import { withBackupStatus } from './repository.js';

/** The scheduler does not watch tasks, and a task starts within seconds of the choice. */
const POLL_INTERVAL: Millis = 2_000;

/** Returns the same as `decideScheduledBackup`. */
export function decideBackupAfterChoice(
  context: ReconcileContext,
  volume: Volume,
): { next?: Volume; wait?: Millis | undefined } {
  const { view, newId } = context;
  if (!volume.backup_status.is_backup_due) return {};
  const handled = withBackupStatus(volume, { is_backup_due: false });
  // Default backups follow the choice with a set of the whole stack.
  if (!volume.policy.backup || isBuiltIn(volume.policy.backup) || !volume.in_use) return { next: handled };
  if (!volumeAllows(view, volume, 'urgent backup')) return {};
  if (!hasSettled(view, volume) || !canBackUp(view, volume)) return { wait: POLL_INTERVAL };
  return { next: withOperation(context, handled, 'urgent backup', { id: newId(), kind: 'backup', automatic: true }) };
}

/** A backup must not stop a program that is still recovering the chosen data, or save data that it cannot start on. */
function hasSettled(view: StoreView, volume: Volume): boolean {
  const services = listBoundServices(view, volume);
  return services.every(shouldHaveNoTasks) || services.some(({ spec }) => findServingTask(view, volume, spec.name));
}
