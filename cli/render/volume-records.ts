/** Renders the managers' records of volumes. The "true copy" of a volume is the authoritative one, which tasks use. */
import { parseTime, type Millis } from '../../lib/clock.js';
import { volumeBackupProblems } from '../../model/volume/backup-health.js';
import { operationName } from '../../model/volume/operation-words.js';
import type { Names } from '../../model/volume/refs.js';
import { toSecond } from '../../model/volume/spans.js';
import { standbyLag, standbyState } from '../../model/volume/standby-words.js';
import { isInSync, wantsStandby } from '../../model/volume/standby.js';
import type { Volume, VolumeCopy, VolumeOperation } from '../../proto/types.js';
import { bytesSize, humanDuration } from '../../lib/human.js';
import { asLines } from './visible.js';
import { settingLines } from './volume-policy.js';

export const ago = (time: string, now: Millis): string => `${humanDuration(now - parseTime(time)).toLowerCase()} ago`;

/** Returns a line for each problem with the backups of the volumes. */
export const backupLines = (volumes: readonly Volume[], now: Millis): string[] =>
  volumes.flatMap((volume) => volumeBackupProblems(volume, now).map(({ text }) => `Volume ${volume.id}: ${text}`));

/** Returns the output of `volume inspect --pretty`. */
export function renderVolumePretty(volume: Volume, names: Names, now: Millis): string {
  const { id, name, services, node_id, generation, copies, operation, history, backup_status: backup } = volume;
  const node = (nodeId: string): string => names.get(nodeId) ?? `${nodeId} (removed)`;
  const copyLine = ({ node_id, state, since, name }: VolumeCopy): string =>
    ` ${node(node_id)}:	${state} since ${since}${name && `, set aside as ${name}`}`;
  const section = (title: string, lines: string[]): string[] => (lines.length > 0 ? [`${title}:`, ...lines] : []);
  return asLines([
    '',
    `ID:		${id}`,
    `Name:		${name}`,
    `Services:	${services.join(', ') || 'none is bound to it'}`,
    `True Copy:	${node_id === '' ? 'none yet' : node(node_id)}`,
    `Generation:	${generation}`,
    ...section('Standby', wantsStandby(volume) ? standbyLines(volume, node) : []),
    ...section('Other Copies', copies.map(copyLine)),
    ...section('Policy', settingLines(volume.policy, volume.stacks.length > 0)),
    ...section('Backups', [
      ...(backup.last_good_at
        ? [` Last Good:	${ago(backup.last_good_at, now)}, ${bytesSize(backup.last_bytes)}`]
        : []),
      ...(backup.suspect
        ? [` Suspect:	${ago(backup.suspect.began_at, now)}, only ${bytesSize(backup.suspect.bytes)}`]
        : []),
      ...(backup.failure ? [` Failure:	${backup.failure}`] : []),
      ...(backup.checked_at ? [` Checked:	${ago(backup.checked_at, now)}: ${backup.damage || 'no damage'}`] : []),
      ...(backup.tested_at ? [` Tested:	${ago(backup.tested_at, now)}`] : []),
      ...(backup.test_failure ? [` Test Failure:	${backup.test_failure}`] : []),
    ]),
    ...section('Operations', [...history, ...(operation ? [operation] : [])].map(operationLine)),
  ]);
}

function standbyLines(volume: Volume, node: (id: string) => string): string[] {
  const {
    node_id = '',
    failovers = 0,
    switchovers = 0,
    last_clone: clone,
    logical_slots: slots = [],
  } = volume.standby ?? {};
  const lag = standbyLag(volume);
  return [
    ` Node:		${node_id === '' ? 'none' : node(node_id)}`,
    ` State:		${standbyState(volume)}`,
    ...(lag ? [` Lag:		${lag}`] : []),
    ...(clone && !isInSync(volume)
      ? [` Data:		on ${node(clone.node_id)}, complete until ${toSecond(clone.complete_until)}`]
      : []),
    ...(slots.length > 0 ? [` Logical slots:	${slots.join(', ')}`] : []),
    ` Failovers:	${failovers}`,
    ` Switchovers:	${switchovers}`,
  ];
}

function operationLine(operation: VolumeOperation): string {
  const { requested_at, state, progress, message } = operation;
  const detail = state === 'running' ? progress?.step : message;
  return ` ${requested_at}	${operationName(operation)} ${state}${detail ? `: ${detail}` : ''}`;
}
