/**
 * Warns if a change of a service may put a task on a node that lacks the data in its writable bind mounts. Each change
 * has the service's new `spec` and its spec `before`. The `forecast` is the managers' dry run, which says which tasks
 * would move. Each node's `host_paths` record which services have written to its folders. Shared folders, where all
 * nodes see the same files as on a network file system, need no warning.
 */
import { formatShortList } from '../../lib/short-list.js';
import type { Node, ServiceSpec } from '../../proto/types.js';
import { isSameDirectory, resolveDevice } from '../directories/directory.js';
import { isWritten } from '../directories/write-records.js';
import { listUnsharedFolders } from '../host-paths/binds.js';
import { cleanPath, findHostPathEntry, getHostPathState } from '../host-paths/entries.js';
import { getNodeName } from '../node/name.js';
import { fetchForecastOrEmpty, type ChangeForecast } from '../service/forecast.js';
import { listLeftFolderWarnings, listPathsLeftBehind } from './host-folders.js';
import type { ProposedChanges, WarningRuleAccess } from './proposal.js';
import { listAllowedNodes, fetchVolumeContext, type VolumeWarningContext } from './volume-context.js';
import { createWarning, type Warning } from './warning.js';

type ProposedChange = ProposedChanges['services'][number];

export async function listBindMountWarnings(proposal: ProposedChanges, access: WarningRuleAccess): Promise<Warning[]> {
  const changes = proposal.services.filter(({ spec }) => listNodeLocalFolders(spec).length > 0);
  if (changes.length === 0) return [];
  const updates = changes.flatMap(({ spec, before }) => (before ? [spec] : []));
  const forecast = proposal.forecast ?? (await fetchForecastOrEmpty(updates, access));
  const context = changes.some(({ before }) => !before) ? await fetchVolumeContext(access) : undefined;
  return changes.flatMap((change) => {
    const moves = listMovedTaskWarnings(change.spec, forecast);
    if (moves.length > 0 || !context) return moves;
    return listRivalCopyWarnings(change, context);
  });
}

/** Returns no folders for a global service, whose tasks never change their node. */
function listNodeLocalFolders(spec: ServiceSpec): string[] {
  if (spec.mode.global || spec.mode.global_job) return [];
  return listUnsharedFolders(spec);
}

function listMovedTaskWarnings(spec: ServiceSpec, forecast: ChangeForecast): Warning[] {
  const { previews, restarted, nodes } = forecast;
  const moved = new Set(previews.find(({ name }) => name === spec.name)?.moved_task_ids);
  const leaving = restarted.filter(({ id }) => moved.has(id));
  return [...Map.groupBy(leaving, ({ node_id }) => node_id)].flatMap(([nodeId, tasks]) => {
    const from = nodes.get(nodeId);
    if (!from) return [];
    const paths = new Set(tasks.flatMap((task) => listPathsLeftBehind(task, { from, spec })));
    return [
      ...listLeftFolderWarnings({ tasks, from, spec }),
      ...[...paths].flatMap((path) => listRemainingWriterWarnings(spec, from, path, forecast)),
    ];
  });
}

/** Warns if other services keep writing to the folder that this service leaves behind. */
function listRemainingWriterWarnings(
  { name }: ServiceSpec,
  from: Node,
  path: string,
  { previews }: ChangeForecast,
): Warning[] {
  const isMoving = (other: string): boolean =>
    previews.some((preview) => preview.name === other && preview.moved_task_ids.length > 0);
  const staying = findHostPathEntry(from, path)?.services.filter((other) => !isMoving(other)) ?? [];
  if (staying.length === 0) return [];
  return [
    createWarning(
      'folder_writer_stays',
      `${name}: ${formatShortList(staying)} also wrote to ${path} on ${getNodeName(from)}. ` +
        'Services that share a folder need the same constraint, or each works on a copy of its own',
    ),
  ];
}

const hasWrittenTo = ({ name }: ServiceSpec, node: Node, path: string): boolean =>
  !getHostPathState(node, path).shared &&
  (node.description?.write_records ?? []).some(
    (record) =>
      record.service === name && isWritten(record) && isSameDirectory(resolveDevice(record), { volume: '', path }),
  );

/**
 * Warns if a new service has written to its folder on several hosts, as under earlier swarms. Its task gets the copy
 * that was used last, which need not descend from the others.
 */
function listRivalCopyWarnings({ spec, before }: ProposedChange, context: VolumeWarningContext): Warning[] {
  if (before || spec.mode.replicated?.replicas !== 1) return [];
  return listNodeLocalFolders(spec).flatMap((folder) => {
    const writers = listEligibleNodes(spec, context).filter((node) => hasWrittenTo(spec, node, cleanPath(folder)));
    if (writers.length < 2) return [];
    return createWarning(
      'rival_folder_copies',
      `${spec.name}: it has written to ${folder} on ${formatShortList(writers.map(getNodeName))}, and gets only one ` +
        'of these copies. To choose it, add the constraint node.hostname==NODE',
    );
  });
}

const listEligibleNodes = (spec: ServiceSpec, context: VolumeWarningContext): Node[] =>
  listAllowedNodes(spec, context).filter((node) => node.spec.availability !== 'drain' && !node.status.has_left);
