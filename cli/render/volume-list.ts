/**
 * The rows and columns of `swarm volume ls`, which merges the volumes that the nodes' engines list with the managers'
 * records of volumes.
 *
 * A volume can have copies on several nodes, each with a state:
 * - 'true': the copy that tasks use
 * - 'stale': replaced by another copy
 * - 'split': may have data that the true copy lacks
 * - 'copied': put there by a user
 */
import type { EngineVolume } from '../../engine/archives/volume-folder.js';
import { formatRfc3339, parseTime, type Millis } from '../../lib/clock.js';
import { getNodeName } from '../../model/node/name.js';
import { listVolumeNamesOnNode } from '../../model/service/local-volumes.js';
import { formatTaskName } from '../../model/task/name.js';
import { getRetentionDeadline } from '../../model/volume/anonymous.js';
import { summarizeCopy, type CopySummary } from '../../model/volume/copy-status.js';
import { selectNewestBackups } from '../../model/volume/secondary-backups.js';
import { formatCloneVolumeName, listClonesWithData } from '../../model/volume/standby.js';
import type { AnonymousVolume } from '../../proto/gen/swarm/v1/AnonymousVolume.js';
import type { Node, Task, Volume } from '../../proto/types.js';
import { formatDockerBytes, compareNaturally } from '../../lib/human.js';
import type { ListColumn } from './list.js';
import { listKnownCopies, type KnownCopy } from '../../model/volume/refs.js';
import { formatTimeAgo } from './volume-records.js';

/** The volumes that one node has reported. */
export interface NodeVolumes {
  volumes: readonly EngineVolume[];
  /** Sizes, keyed by volume name. A volume that took too long to measure is missing. */
  bytes: ReadonlyMap<string, number>;
}

export interface VolumeListInput {
  nodes: ReadonlyMap<string, Node>;
  /** Keyed by node id. A node that did not respond is missing. */
  volumesByNode: ReadonlyMap<string, NodeVolumes>;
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
  copy: (KnownCopy & { summary: CopySummary }) | undefined;
  anonymous: AnonymousVolume | undefined;
  /** Whether the volume holds the data of a PostgreSQL standby, which is a clone of the primary's volume. */
  isStandby: boolean;
  /** Why no engine has listed the volume ('missing', 'no answer' or 'node removed'), or "" if an engine has. */
  absence: string;
  /** Whether the node has answered, but does not have the volume. */
  isMissing: boolean;
}

/**
 * Returns the volumes that the nodes have, and those that only the records show.
 * - A record with `has_driver` belongs to a volume driver. It is ignored, since every node may reach its data.
 * - A true copy without `has_data` is not reported as missing, since no task has used it yet.
 * - A node retains an anonymous volume for a while after its task has ended, until `kept_until`. That is "" while the
 *   task has not ended.
 */
export function toVolumeRows({
  nodes,
  volumesByNode,
  anonymous: anonymousVolumes,
  records,
  tasks,
  services,
}: VolumeListInput): VolumeRow[] {
  const getKey = (nodeId: string, name: string): string => `${nodeId} ${name}`;
  const uses = tasks.flatMap((task) =>
    listVolumeNamesOnNode(nodes.get(task.node_id), task).map((name) => ({ task, name })),
  );
  const usesByVolume = Map.groupBy(uses, ({ task, name }) => getKey(task.node_id, name));
  const copies = records.filter(({ has_driver }) => !has_driver).flatMap(listKnownCopies);
  const view = { nodes, volumes: new Map(records.map((record) => [record.id, record])) };
  const copiesByVolume = new Map(
    copies.map((copy) => [getKey(copy.nodeId, copy.name), { ...copy, summary: summarizeCopy(copy, view) }]),
  );
  const standbyVolumes = new Set(records.flatMap(listClonesWithData).map((clone) => formatCloneVolumeName(...clone)));
  const anonymousByVolume = new Map(anonymousVolumes.map((entry) => [getKey(entry.node_id, entry.name), entry]));
  const toRow = (nodeId: string, volume: Pick<VolumeRow, 'Name' | 'Driver' | 'Labels'>, absence: string): VolumeRow => {
    const [node, copy] = [nodes.get(nodeId), copiesByVolume.get(getKey(nodeId, volume.Name))];
    const usingTasks = (usesByVolume.get(getKey(nodeId, volume.Name)) ?? []).map(({ task }) => task);
    const recordedServices = copy?.state === 'true' ? copy.volume.services.filter((name) => services.has(name)) : [];
    const anonymous = anonymousByVolume.get(getKey(nodeId, volume.Name));
    return {
      ...volume,
      nodeId,
      node: node ? getNodeName(node) : nodeId,
      tasks: anonymous?.kept_until === '' ? [anonymous.slot] : usingTasks.map(formatTaskName).sort(compareNaturally),
      services: [
        ...new Set([
          ...recordedServices,
          ...(anonymous ? [anonymous.service] : []),
          ...usingTasks.map(({ service_name }) => service_name),
        ]),
      ].sort(compareNaturally),
      bytes: copy?.volume.host_folder ? undefined : volumesByNode.get(nodeId)?.bytes.get(volume.Name),
      copy,
      anonymous,
      isStandby: standbyVolumes.has(volume.Name),
      absence,
      isMissing: absence !== '' && volumesByNode.has(nodeId),
    };
  };
  const listed = [...volumesByNode].flatMap(([nodeId, { volumes }]) =>
    volumes.map((volume) => toRow(nodeId, volume, '')),
  );
  const listedKeys = new Set(listed.map(({ nodeId, Name }) => getKey(nodeId, Name)));
  const recordOnly = copies
    .filter(({ nodeId, name }) => !listedKeys.has(getKey(nodeId, name)))
    .filter(({ nodeId, state, volume }) => (state === 'true' ? volume.has_data : !volumesByNode.has(nodeId)))
    .filter(({ volume }) => volume.in_use || !volume.host_folder)
    .map(({ nodeId, name: Name, volume }) => {
      const onAnswer = volume.host_folder ? '' : 'missing';
      const absence = volumesByNode.has(nodeId) ? onAnswer : nodes.has(nodeId) ? 'no answer' : 'node removed';
      return toRow(nodeId, { Name, Driver: 'local', Labels: null }, absence);
    });
  return [...listed, ...recordOnly].sort(
    (a, b) => compareNaturally(a.node, b.node) || compareNaturally(a.Name, b.Name),
  );
}

/** With `isForPeople`, the table shows a summary of each state. Scripts read the exact one. */
export const buildVolumeColumns = (now: Millis, { isForPeople = false } = {}): ListColumn<VolumeRow>[] => [
  { key: 'Node', header: 'NODE', value: ({ node }) => node },
  { key: 'Name', header: 'VOLUME NAME', value: ({ Name }) => Name },
  { key: 'Driver', header: 'DRIVER', value: ({ Driver }) => Driver },
  { key: 'Tasks', header: 'TASKS', value: ({ tasks }) => tasks.join(', ') },
  { key: 'Size', header: 'SIZE', value: ({ bytes }) => (bytes === undefined ? '' : formatDockerBytes(bytes)) },
  {
    key: 'State',
    header: 'STATE',
    value: getState,
    cell: (row) => (isForPeople ? formatSummaryCell : formatStateCell)(row, now),
  },
  { key: 'Services', header: 'SERVICES', value: ({ services }) => services.join(', ') },
  { key: 'LastBackup', header: 'LAST BACKUP', value: (row) => formatLastBackup(findTrueCopyRecord(row), now) },
  {
    key: 'Operation',
    header: 'OPERATION',
    value: (row) => findTrueCopyRecord(row)?.operation?.kind ?? '',
    extra: true,
  },
  {
    key: 'Target',
    header: 'TARGET',
    value: ({ anonymous, copy }) => (anonymous ?? copy?.volume.anonymous)?.target ?? '',
    extra: true,
  },
];

/** Only the true copy's row shows the volume's operations and backups. */
const findTrueCopyRecord = ({ copy }: VolumeRow): Volume | undefined =>
  copy?.state === 'true' ? copy.volume : undefined;

/** An anonymous volume is 'kept' if its task has ended, and had written to it. */
function getState({ copy, anonymous, isStandby }: VolumeRow): string {
  if (isStandby) return 'standby';
  if (copy || !anonymous) return copy?.state ?? '';
  return anonymous.kept_until !== '' && anonymous.is_written ? 'kept' : 'anonymous';
}

/** A deadline can be in the past, if the task's container still exists and so prevents the volume's removal. */
const formatDeadline = (deadline: Millis, now: Millis): string =>
  deadline > now ? `until ${formatRfc3339(deadline).slice(0, 16).replace('T', ' ')} UTC` : '';

const listAnonymousRemarks = ({ target, kept_until, is_written }: AnonymousVolume, now: Millis): string[] => [
  target,
  is_written ? formatDeadline(parseTime(kept_until), now) : '',
];

/** The record's `missing` is 'present', unless the managers have found the true copy gone or replaced. */
function listRemarks(row: VolumeRow, now: Millis): string[] {
  const { operation, missing: trueCopyPresence = 'present' } = findTrueCopyRecord(row) ?? {};
  const unusedSince = findTrueCopyRecord(row)?.anonymous?.unused_since;
  return [
    row.absence || (trueCopyPresence === 'present' ? '' : 'missing'),
    operation ? `${operation.kind} under way` : '',
    ...(row.copy?.volume.host_folder ? ['host folder', row.copy.volume.host_folder.path] : []),
    ...(row.copy?.volume.anonymous ? ['anonymous', row.copy.volume.anonymous.target] : []),
    ...(unusedSince ? [formatDeadline(getRetentionDeadline({ endedAt: parseTime(unusedSince) }), now)] : []),
    ...(row.anonymous && !row.copy ? listAnonymousRemarks(row.anonymous, now) : []),
  ];
}

function appendRemarks(state: string, remarks: readonly string[]): string {
  const text = [...new Set(remarks)].filter((remark) => remark !== '').join(', ');
  return text === '' ? state : `${state} (${text})`;
}

const formatStateCell = (row: VolumeRow, now: Millis): string => appendRemarks(getState(row), listRemarks(row, now));

function formatSummaryCell(row: VolumeRow, now: Millis): string {
  const summary = summarizeRow(row);
  return summary ? appendRemarks(summary.status, [summary.remark, ...listRemarks(row, now)]) : '';
}

/** Returns undefined for a volume that no service uses or has used. */
function summarizeRow({ copy, anonymous, isStandby, isMissing }: VolumeRow): CopySummary | undefined {
  if (isStandby) return { status: 'in use', remark: 'standby' };
  // The engine shows the loss before the managers have recorded it.
  if (isMissing) return { status: 'needs a decision', remark: '' };
  if (copy) return copy.summary;
  return anonymous && { status: anonymous.kept_until === '' ? 'in use' : 'old', remark: 'anonymous' };
}

function formatLastBackup(volume: Volume | undefined, now: Millis): string {
  const time = volume && selectNewestBackups(volume).backup_status.last_good_at;
  if (time) return formatTimeAgo(time, now);
  return volume?.policy.backup ? 'never' : '';
}
