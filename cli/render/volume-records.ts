/**
 * Renders what the managers know about volumes: their copies, backups and operations. A volume's `generation` rises
 * whenever another copy becomes the true one, or its data is replaced. A backup is `suspect` if it was empty or had
 * shrunk.
 */
import { parseTime, type Millis } from '../../lib/clock.js';
import { BACKUP_CAVEATS } from '../../lib/data-at-risk-text.js';
import { formatDuration } from '../../lib/units.js';
import { listVolumeBackupProblems } from '../../model/volume/backup-health.js';
import { findLatestBackupAge } from '../../model/volume/backup-age.js';
import { getLastFreeze, hasOutgrownFreeze } from '../../model/volume/methods/freeze.js';
import { getOperationName } from '../../model/volume/operation-text.js';
import type { NodeNameLookup } from '../../model/volume/refs.js';
import { truncateToSecond } from '../../model/volume/spans.js';
import { describeStandbyLag, describeStandbyState } from '../../model/volume/standby-text.js';
import { isStandbyInSync, shouldHaveStandby } from '../../model/volume/standby.js';
import { computeDailyUpload } from '../../model/volume/uploads.js';
import type { Volume, VolumeCopy, VolumeOperation } from '../../proto/types.js';
import { formatDockerBytes, formatHumanDuration } from '../../lib/human.js';
import { joinLines } from './escape.js';
import { formatVolumeSettings } from './volume-policy.js';

export const formatTimeAgo = (time: string, now: Millis): string =>
  `${formatHumanDuration(now - parseTime(time)).toLowerCase()} ago`;

/** Returns a line for each problem with the backups of the volumes. */
export const listBackupProblemLines = (volumes: readonly Volume[], now: Millis): string[] =>
  volumes.flatMap((volume) => listVolumeBackupProblems(volume, now).map(({ text }) => `Volume ${volume.id}: ${text}`));

/**
 * Returns the output of `volume inspect --pretty`. A copy is "set aside" if its data is kept under another volume name.
 * "Checked" is the last integrity check of the backups, and "Tested" is the last test restore.
 */
export function renderVolumePretty(volume: Volume, names: NodeNameLookup, now: Millis): string {
  const { id, name, services, node_id, generation, copies, operation, history, backup_status: backup } = volume;
  const formatNode = (nodeId: string): string => names.get(nodeId) ?? `${nodeId} (removed)`;
  const formatCopy = ({ node_id, state, since, name }: VolumeCopy): string =>
    ` ${formatNode(node_id)}:	${state} since ${since}${name && `, set aside as ${name}`}`;
  const formatSection = (title: string, lines: string[]): string[] => (lines.length > 0 ? [`${title}:`, ...lines] : []);
  const dailyUpload = computeDailyUpload(backup);
  const caveat = findLatestBackupAge({ ...volume, secondary: null })?.caveat;
  const lastFreeze = getLastFreeze(volume);
  return joinLines([
    '',
    `ID:		${id}`,
    `Name:		${name}`,
    `Services:	${services.join(', ') || 'none is bound to it'}`,
    `True Copy:	${node_id === '' ? 'none yet' : formatNode(node_id)}`,
    `Generation:	${generation}`,
    ...formatSection('Standby', shouldHaveStandby(volume) ? formatStandby(volume, formatNode) : []),
    ...formatSection('Other Copies', copies.map(formatCopy)),
    ...formatSection('Policy', formatVolumeSettings(volume.policy, volume.stacks.length > 0)),
    ...formatSection('Backups', [
      ...(backup.last_good_at
        ? [` Last Good:	${formatTimeAgo(backup.last_good_at, now)}, ${formatDockerBytes(backup.last_bytes)}`]
        : []),
      ...(caveat ? [` Data Age:	unknown, since ${BACKUP_CAVEATS[caveat]}`] : []),
      ...(dailyUpload === undefined ? [] : [` Upload:	${formatDockerBytes(dailyUpload)} a day`]),
      ...(hasOutgrownFreeze(volume) ? [' Made As:	base backups, since its database has outgrown the freeze'] : []),
      ...(lastFreeze > 0 ? [` Last Freeze:	${formatDuration(lastFreeze)}`] : []),
      ...(backup.suspect
        ? [` Suspect:	${formatTimeAgo(backup.suspect.began_at, now)}, only ${formatDockerBytes(backup.suspect.bytes)}`]
        : []),
      ...(backup.failure ? [` Failure:	${backup.failure}`] : []),
      ...(backup.given_up ? [` Given Up:	${backup.given_up}`] : []),
      ...(backup.checked_at
        ? [` Checked:	${formatTimeAgo(backup.checked_at, now)}: ${backup.damage || 'no damage'}`]
        : []),
      ...(backup.tested_at ? [` Tested:	${formatTimeAgo(backup.tested_at, now)}`] : []),
      ...(backup.test_failure ? [` Test Failure:	${backup.test_failure}`] : []),
    ]),
    ...formatSection('Operations', [...history, ...(operation ? [operation] : [])].map(formatOperation)),
  ]);
}

/**
 * Formats the state of a database's standby, a PostgreSQL replica on another node. A failover promotes the replica
 * after a failure, and a switchover does so as planned. `last_clone` is the replica's most recent copy of the data,
 * which has all commits up to `complete_until`.
 */
function formatStandby(volume: Volume, formatNode: (id: string) => string): string[] {
  const {
    node_id = '',
    failovers = 0,
    switchovers = 0,
    last_clone: lastReplicaData,
    logical_slots: slots = [],
  } = volume.standby ?? {};
  const lag = describeStandbyLag(volume);
  return [
    ` Node:		${node_id === '' ? 'none' : formatNode(node_id)}`,
    ` State:		${describeStandbyState(volume)}`,
    ...(lag ? [` Lag:		${lag}`] : []),
    ...(lastReplicaData && !isStandbyInSync(volume)
      ? [
          ` Data:		on ${formatNode(lastReplicaData.node_id)}, complete until ${truncateToSecond(lastReplicaData.complete_until)}`,
        ]
      : []),
    ...(slots.length > 0 ? [` Logical slots:	${slots.join(', ')}`] : []),
    ` Failovers:	${failovers}`,
    ` Switchovers:	${switchovers}`,
  ];
}

function formatOperation(operation: VolumeOperation): string {
  const { requested_at, state, progress, message } = operation;
  const detail = state === 'running' ? progress?.step : message;
  return ` ${requested_at}	${getOperationName(operation)} ${state}${detail ? `: ${detail}` : ''}`;
}
