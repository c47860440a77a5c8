/**
 * The health rule for a backup target whose password protects both the managers' backups and volume backups. Workers
 * need the password for volumes, but must not be able to read the managers' backups.
 */
import { parseTime } from '../../lib/clock.js';
import { shellQuote } from '../../lib/shell-quote.js';
import type { BackupTarget } from '../../proto/types.js';
import { sharingOf } from '../volume/target-passwords.js';
import type { Facts, Finding, HealthView } from './problem.js';

export function sharedPassword(target: BackupTarget, { view }: Facts): Finding | undefined {
  const sharing = sharingOf(view, target);
  if (!sharing) return undefined;
  const { name } = target.spec;
  const [title, why] =
    sharing === 'exposed'
      ? [`the managers' backups in ${name} are open to workers`, 'they get the same password for volumes']
      : [`the managers' backups in ${name} block those of volumes on workers`, 'no worker gets their password'];
  return { title, text: `${title}: ${why}`, since: parseTime(target.updated_at), advice: nextStep(view, target) };
}

/** Advises one step at a time, so that the managers always have a backup. */
function nextStep(view: HealthView, { spec, managers_status: status }: BackupTarget): string {
  const { name, managers_schedule: schedule } = spec;
  if (schedule === '') {
    const folder = status.repository || 'the folder _managers of the target';
    return `Delete the old backups in ${folder}. Then run "swarm volume target check ${name}"`;
  }
  const targets = [...view.backupTargets.values()];
  const safe = targets.find((each) => each.spec.managers_schedule !== '' && !sharingOf(view, each));
  if (safe) {
    const first = safe.managers_status.last_good_at === '' ? `Wait for the first backup in ${safe.spec.name}. ` : '';
    return `${first}End these with "swarm volume target update --managers-schedule '' ${name}"`;
  }
  let free = 'managers';
  for (let number = 2; targets.some((each) => each.spec.name === free); number++) free = `managers${number}`;
  const command = `swarm volume target create --managers-schedule ${shellQuote(schedule)} ${free} ADDRESS`;
  return `Give them a target with a new password, and keep that outside the swarm: "${command}"`;
}
