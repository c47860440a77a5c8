/**
 * The health rule for a backup target whose password protects both the managers' backups and volume backups. Workers
 * need the password for volumes, but must not be able to read the managers' backups. Either workers get the password
 * anyway (`exposed`), or it is withheld, and they cannot back up their volumes.
 */
import { parseTime } from '../../lib/clock.js';
import { shellQuote } from '../../lib/shell-quote.js';
import type { BackupTarget } from '../../proto/types.js';
import { extractRepositoryFolder, MANAGERS_VOLUME_ID } from '../volume/repository.js';
import { findPasswordSharingProblem } from '../volume/target-passwords.js';
import type { HealthContext, HealthFinding, HealthView } from './problem.js';

export function findSharedPassword(target: BackupTarget, { view }: HealthContext): HealthFinding | undefined {
  const sharingProblem = findPasswordSharingProblem(view, target);
  if (!sharingProblem) return undefined;
  const { name } = target.spec;
  const [title, reason] =
    sharingProblem === 'exposed'
      ? [`the managers' backups in ${name} are open to workers`, 'they get the same password for volumes']
      : [`the managers' backups in ${name} block those of volumes on workers`, 'no worker gets their password'];
  return {
    title,
    text: `${title}: ${reason}`,
    since: parseTime(target.updated_at),
    advice: adviseNextStep(view, target),
  };
}

/**
 * Advises one step at a time, so that the managers always have a backup. `managers_schedule` is when the managers'
 * state is backed up to the target, or "" for never.
 */
function adviseNextStep(view: HealthView, { spec, managers_status: status }: BackupTarget): string {
  const { name, managers_schedule: schedule } = spec;
  if (schedule === '') {
    const folder = extractRepositoryFolder(status.repository) || MANAGERS_VOLUME_ID;
    return `Delete the old backups in the target's folder ${folder}. Then run "swarm backup-target check ${name}"`;
  }
  const targets = [...view.backupTargets.values()];
  const safeTarget = targets.find(
    (other) => other.spec.managers_schedule !== '' && !findPasswordSharingProblem(view, other),
  );
  if (safeTarget) {
    const waitAdvice =
      safeTarget.managers_status.last_good_at === '' ? `Wait for the first backup in ${safeTarget.spec.name}. ` : '';
    return `${waitAdvice}End these with "swarm backup-target update --managers-schedule '' ${name}"`;
  }
  let freeName = 'managers';
  for (let number = 2; targets.some((other) => other.spec.name === freeName); number++) freeName = `managers${number}`;
  const command = `swarm backup-target create --managers-schedule ${shellQuote(schedule)} ${freeName} ADDRESS`;
  return `Give them a target with a new password, and keep that outside the swarm: "${command}"`;
}
