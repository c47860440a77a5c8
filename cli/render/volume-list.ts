/**
 * The rows and columns of `swarm volume ls`, which merges the volumes that the nodes' engines list with the managers'
 * records of volumes. A volume can have copies on several nodes; the "true copy" is the authoritative one, which tasks
 * use.
 */
import type { EngineVolume } from '../../engine/archives/volume-folder.js';
import { parseTime, type Millis } from '../../lib/clock.js';
import { groupBy } from '../../lib/group-by.js';
import { nodeName } from '../../model/node/name.js';
import { volumesOn } from '../../model/service/local-volumes.js';
import { taskName } from '../../model/task/name.js';
import { cloneVolume, filledClones } from '../../model/volume/standby.js';
import type { AnonymousVolume } from '../../proto/gen/swarm/v1/AnonymousVolume.js';
import type { Node, Task, Volume } from '../../proto/types.js';
import { bytesSize, naturalOrder } from '../../lib/human.js';
import type { Column } from './list.js';
import { copiesOf, type KnownCopy } from '../../model/volume/refs.js';
import { ago } from './volume-records.js';

/** The volumes that one node has reported. */
export interface NodeVolumes {
  volumes: readonly EngineVolume[];
  /** Sizes, keyed by volume name. A volume that took too long to measure is missing. */
  bytes: ReadonlyMap<string, number>;
}

export interface Listing {
  nodes: ReadonlyMap<string, Node>;
  /** Keyed by node id. A node that did not respond is missing. */
  answers: ReadonlyMap<string, NodeVolumes>;
  /** The anonymous volumes of tasks, including terminated tasks. */
  anonymous: readonly AnonymousVolume[];
  records: readonly Volume[];
  /** The tasks that should run. */
  tasks: readonly Task[];
  /** Names of the services that exist. Records may also name removed services. */
  services: ReadonlySet<string>;
}

export interface VolumeRow extends Pick<EngineVolume, 'Name' | 'Driver' | 'Labels'> {
  nodeId: string;
  node: string;
  tasks: string[];
  services: string[];
  bytes: number | undefined;
  copy: KnownCopy | undefined;
  anonymous: AnonymousVolume | undefined;
  isStandby: boolean;
  /** Why no engine has listed the volume, or "" if an engine has. */
  absence: string;
}

/** Returns the volumes that the nodes have, and those that only the records show. */
export function volumeRows({ nodes, answers, anonymous: unnamed, records, tasks, services }: Listing): VolumeRow[] {
  const keyOf = (nodeId: string, name: string): string => `${nodeId} ${name}`;
  const uses = tasks.flatMap((task) => volumesOn(nodes.get(task.node_id), task).map((name) => ({ task, name })));
  const users = groupBy(uses, ({ task, name }) => keyOf(task.node_id, name));
  const copies = records.filter(({ has_driver }) => !has_driver).flatMap(copiesOf);
  const known = new Map(copies.map((copy) => [keyOf(copy.nodeId, copy.name), copy]));
  const clones = new Set(records.flatMap(filledClones).map((clone) => cloneVolume(...clone)));
  const described = new Map(unnamed.map((one) => [keyOf(one.node_id, one.name), one]));
  const rowOf = (nodeId: string, volume: Pick<VolumeRow, 'Name' | 'Driver' | 'Labels'>, absence: string): VolumeRow => {
    const [node, copy] = [nodes.get(nodeId), known.get(keyOf(nodeId, volume.Name))];
    const own = (users.get(keyOf(nodeId, volume.Name)) ?? []).map(({ task }) => task);
    const bound = copy?.state === 'true' ? copy.volume.services.filter((name) => services.has(name)) : [];
    const anonymous = described.get(keyOf(nodeId, volume.Name));
    return {
      ...volume,
      nodeId,
      node: node ? nodeName(node) : nodeId,
      tasks: anonymous?.kept_until === '' ? [anonymous.slot] : own.map(taskName).sort(naturalOrder),
      services: [
        ...new Set([
          ...bound,
          ...(anonymous ? [anonymous.service] : []),
          ...own.map(({ service_name }) => service_name),
        ]),
      ].sort(naturalOrder),
      bytes: answers.get(nodeId)?.bytes.get(volume.Name),
      copy,
      anonymous,
      isStandby: clones.has(volume.Name),
      absence,
    };
  };
  const listed = [...answers].flatMap(([nodeId, { volumes }]) => volumes.map((volume) => rowOf(nodeId, volume, '')));
  const seen = new Set(listed.map(({ nodeId, Name }) => keyOf(nodeId, Name)));
  const recorded = copies
    .filter(({ nodeId, name }) => !seen.has(keyOf(nodeId, name)))
    .filter(({ nodeId, state, volume }) => (state === 'true' ? volume.has_data : !answers.has(nodeId)))
    .map(({ nodeId, name: Name }) => {
      const absence = answers.has(nodeId) ? 'missing' : nodes.has(nodeId) ? 'no answer' : 'node removed';
      return rowOf(nodeId, { Name, Driver: 'local', Labels: null }, absence);
    });
  return [...listed, ...recorded].sort((a, b) => naturalOrder(a.node, b.node) || naturalOrder(a.Name, b.Name));
}

/** `trueCopyLabel` is the table's text for the state "true". */
export const volumeColumns = (now: Millis, trueCopy = 'true'): Column<VolumeRow>[] => [
  { key: 'Node', header: 'NODE', value: ({ node }) => node },
  { key: 'Name', header: 'VOLUME NAME', value: ({ Name }) => Name },
  { key: 'Driver', header: 'DRIVER', value: ({ Driver }) => Driver },
  { key: 'Tasks', header: 'TASKS', value: ({ tasks }) => tasks.join(', ') },
  { key: 'Size', header: 'SIZE', value: ({ bytes }) => (bytes === undefined ? '' : bytesSize(bytes)) },
  { key: 'State', header: 'STATE', value: stateOf, cell: (row) => stateCell(row, now, trueCopy) },
  { key: 'Services', header: 'SERVICES', value: ({ services }) => services.join(', ') },
  { key: 'LastBackup', header: 'LAST BACKUP', value: (row) => lastBackup(recordOf(row), now) },
  { key: 'Operation', header: 'OPERATION', value: (row) => recordOf(row)?.operation?.kind ?? '', extra: true },
  { key: 'Target', header: 'TARGET', value: ({ anonymous }) => anonymous?.target ?? '', extra: true },
];

/** Only the true copy's row shows the volume's operations and backups. */
const recordOf = ({ copy }: VolumeRow): Volume | undefined => (copy?.state === 'true' ? copy.volume : undefined);

function stateOf({ copy, anonymous, isStandby }: VolumeRow): string {
  if (isStandby) return 'standby';
  if (copy || !anonymous) return copy?.state ?? '';
  return anonymous.kept_until !== '' && anonymous.is_written ? 'kept' : 'anonymous';
}

/** `kept_until` can be in the past, if the task's container still exists and so prevents the volume's removal. */
function anonymousRemarks({ target, kept_until, is_written }: AnonymousVolume, now: Millis): string[] {
  const isKept = is_written && parseTime(kept_until) > now;
  return [target, ...(isKept ? [`until ${kept_until.slice(0, 16).replace('T', ' ')} UTC`] : [])];
}

function stateCell(row: VolumeRow, now: Millis, trueCopy: string): string {
  const { operation, missing = 'present' } = recordOf(row) ?? {};
  const remarks = [
    row.absence || (missing === 'present' ? '' : 'missing'),
    operation ? `${operation.kind} under way` : '',
    ...(row.anonymous && !row.copy ? anonymousRemarks(row.anonymous, now) : []),
  ].filter((remark) => remark !== '');
  const state = stateOf(row);
  return `${state === 'true' ? trueCopy : state}${remarks.length > 0 ? ` (${remarks.join(', ')})` : ''}`;
}

function lastBackup(volume: Volume | undefined, now: Millis): string {
  if (volume?.backup_status.last_good_at) return ago(volume.backup_status.last_good_at, now);
  return volume?.policy.backup ? 'never' : '';
}
