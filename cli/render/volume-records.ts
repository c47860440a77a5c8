/** The managers' records of volumes, for people. Pure. */
import { parseTime, type Millis } from '../../lib/clock.js';
import { volumeBackupProblems } from '../../model/volume/backup-health.js';
import type { Volume, VolumeCopy, VolumeOperation } from '../../proto/types.js';
import { bytesSize, humanDuration } from '../../lib/human.js';
import { asLines } from './visible.js';
import { settingLines } from './volume-policy.js';

/** Names of nodes, by id. */
type Names = ReadonlyMap<string, string>;

/** A volume of an engine that a record knows. */
export interface KnownCopy {
  volume: Volume;
  nodeId: string;
  /** In the engine. */
  name: string;
  state: VolumeCopy['state'] | 'true';
}

/** Returns the true copy first. */
export function copiesOf(volume: Volume): KnownCopy[] {
  const own = { volume, nodeId: volume.node_id, name: volume.name, state: 'true' } as const;
  const others = volume.copies.map(({ node_id, name, state }) => ({
    volume,
    nodeId: node_id,
    name: name || volume.name,
    state,
  }));
  return volume.node_id === '' ? others : [own, ...others];
}

/** Returns NODE:VOLUME, as commands take it. */
export const copyRef = ({ nodeId, name }: KnownCopy, names: Names): string => `${names.get(nodeId) ?? nodeId}:${name}`;

/** Returns how a command names the volume. `all`: the records of the cluster. */
export function volumeRef(volume: Volume, all: readonly Volume[], names: Names): string {
  const isAlone = !all.some(
    ({ id, name, services }) => id !== volume.id && name === volume.name && services.length > 0,
  );
  const node = names.get(volume.node_id);
  if (isAlone) return volume.name;
  return node === undefined ? volume.id : `${node}:${volume.name}`;
}

export const ago = (time: string, now: Millis): string => `${humanDuration(now - parseTime(time)).toLowerCase()} ago`;

/** Returns a line for each volume that is split. */
export function splitLines(volumes: readonly Volume[], all: readonly Volume[], names: Names): string[] {
  return volumes.flatMap((volume) => {
    const split = copiesOf(volume).filter(({ state }) => state === 'split');
    if (split.length === 0) return [];
    const refs = split.map((copy) => copyRef(copy, names)).join(' and ');
    const home = names.get(volume.node_id);
    const lacking = home === undefined ? 'its tasks lack' : `the copy in use on ${home} lacks`;
    return [
      `The volume ${volume.name} is split: ${refs} may have data that ${lacking}. Choose the copy to go on with: "swarm volume use ${volumeRef(volume, all, names)} NODE"`,
    ];
  });
}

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
    ...section('Other Copies', copies.map(copyLine)),
    ...section('Policy', settingLines(volume.policy)),
    ...section('Backups', [
      ...(backup.last_good_at ? [` Last Good:	${ago(backup.last_good_at, now)}, ${bytesSize(backup.last_bytes)}`] : []),
      ...(backup.failure ? [` Failure:	${backup.failure}`] : []),
      ...(backup.checked_at ? [` Checked:	${ago(backup.checked_at, now)}: ${backup.damage || 'no damage'}`] : []),
      ...(backup.tested_at ? [` Tested:	${ago(backup.tested_at, now)}`] : []),
    ]),
    ...section('Operations', [...history, ...(operation ? [operation] : [])].map(operationLine)),
  ]);
}

function operationLine({ requested_at, kind, state, progress, message }: VolumeOperation): string {
  const detail = state === 'running' ? progress?.step : message;
  return ` ${requested_at}	${kind} ${state}${detail ? `: ${detail}` : ''}`;
}
