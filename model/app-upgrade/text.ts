/** The sentences about app upgrades that plans, commands and alerts share. */
import { shellQuote } from '../../lib/shell-quote.js';
import { formatShortList } from '../../lib/short-list.js';
import { formatDuration } from '../../lib/units.js';
import type { AppUpgradePreview } from '../../proto/gen/swarm/v1/AppUpgradePreview.js';
import type { BackupPreview } from '../../proto/gen/swarm/v1/BackupPreview.js';
import { isBuiltIn } from '../volume/built-in.js';
import { withoutDigest } from '../image/reference.js';
import { formatSetting } from '../service/label-settings.js';
import { formatMissingVolume } from '../stack/partial-set.js';
import type { UpgradeSet } from './sets.js';

export const EXEMPTION_ADVICE = `If an image never converts data, give its service ${formatSetting('x-converts-data', 'false')}`;

const REHEARSAL_NOTE =
  'The change is first rehearsed on a copy of the stack, with the data of that set. A second set follows, with the same pause';

function describeUpgrades(names: readonly string[]): string {
  if (names.length === 0) return 'A migration runs';
  return names.length === 1 ? `${names.join()} gets another image` : `${formatShortList(names)} get other images`;
}

export function describeEarlierImage(image: string, later: string): string {
  const [earlierName, laterName] = [withoutDigest(image), withoutDigest(later)];
  return earlierName === laterName
    ? `an earlier image of ${earlierName} would start on data that a later one may have converted`
    : `the earlier image ${earlierName} would start on data that ${laterName} may have converted`;
}

/** Returns the plan's notes on the backup and the rehearsal that come first, if any do. */
export function describeUpgradeBackup(preview: AppUpgradePreview | null): string[] {
  if (!preview?.backup) return [];
  const { services, backup, rehearses } = preview;
  const first = `backup set ${isBuiltIn(backup) ? 'comes' : `goes to ${backup.target}`} first, which ${describeBackupPause(backup)}`;
  if (rehearses && services.length === 0) return [`A ${first}`, REHEARSAL_NOTE];
  const advice = services.length > 0 ? `. ${EXEMPTION_ADVICE}` : '';
  const backupNote = `${describeUpgrades(services)}, so a ${first}. --no-backup skips it${advice}`;
  return rehearses ? [backupNote, REHEARSAL_NOTE] : [backupNote];
}

function describeBackupPause({ volumes }: BackupPreview): string {
  const stopped = volumes.filter(({ method }) => method === 'stop').map(({ name }) => name);
  if (stopped.length > 0)
    return `stops the tasks that use ${formatShortList(stopped)} while it stores their last changes`;
  const forecasts = volumes.flatMap(({ freeze }) => freeze ?? []);
  if (forecasts.length === 0) return 'pauses nothing';
  const expected = Math.max(...forecasts.map(({ expected_pause }) => expected_pause));
  const limit = Math.max(...forecasts.map(({ max_pause }) => max_pause));
  return `freezes the writers for ${expected > 0 ? `about ${formatDuration(expected)}` : `at most ${formatDuration(limit)}`}`;
}

/** Returns the command, in quotes, that brings back the images and the data of a stack. */
export const formatUpgradeRestore = (stack: string, set: { id: string; is_partial?: boolean | undefined }): string =>
  `"swarm stack restore --set ${set.id}${set.is_partial ? ' --allow-partial' : ''} ${shellQuote(stack)}"`;

/** Returns the sentences on that command, without the last period. They say what its flag of consent accepts. */
export function adviseOnUpgradeSet(stack: string, set: UpgradeSet): string {
  const advice = `To bring back the images and the data from before the upgrade, use ${formatUpgradeRestore(stack, set)}`;
  if (!set.is_partial) return advice;
  const names = set.missing?.map(formatMissingVolume) ?? [];
  const lacking = names.length === 0 ? 'volumes' : `the volume${names.length > 1 ? 's' : ''} ${formatShortList(names)}`;
  return `${advice}. The set lacks ${lacking}, and --allow-partial takes earlier backups instead, where there are any`;
}
