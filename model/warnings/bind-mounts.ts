/**
 * Warns if a change of a service may put a task on a node that lacks the data in its writable bind mounts. Each change
 * has the service's new `spec` and its spec `before`. The `forecast` is the managers' dry run, which says which tasks
 * would move. Each node's `host_paths` record which services have written to its folders. Shared folders, where all
 * nodes see the same files as on a network file system, need no warning.
 */
import { shellQuote } from '../../lib/shell-quote.js';
import { formatShortList } from '../../lib/short-list.js';
import { isSameMessage } from '../../proto/objects.js';
import type { Node, ServiceSpec } from '../../proto/types.js';
import { isSameDirectory, resolveDevice } from '../directories/directory.js';
import { holdsData } from '../directories/state.js';
import { findHostFolder } from '../directories/storage.js';
import { isWritten } from '../directories/write-records.js';
import { listUnsharedFolders } from '../host-paths/binds.js';
import { cleanPath, findHostPathEntry, getHostPathState } from '../host-paths/entries.js';
import { STACK_LABEL } from '../labels.js';
import { formatSetting } from '../service/label-settings.js';
import { getNodeName } from '../node/name.js';
import { createQuestion } from '../questions/question.js';
import { fetchForecastOrEmpty, type ChangeForecast } from '../service/forecast.js';
import { isSoleUser } from '../volume/binding.js';
import { buildFirstSlotTask } from '../volume/policy.js';
import { listLeftFolderWarnings, listPathsLeftBehind } from './host-folders.js';
import type { ProposedChanges, WarningRuleAccess } from './proposal.js';
import type { Risk } from './risk.js';
import {
  listRequiredVolumes,
  listAllowedNodes,
  fetchVolumeContext,
  type VolumeWarningContext,
} from './volume-context.js';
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

export async function listUnpinnedFolderRisks(
  { services }: ProposedChanges,
  access: WarningRuleAccess,
): Promise<Risk[]> {
  const changes = services.filter(
    (change) => listNodeLocalFolders(change.spec).length > 0 && mayAffectPlacement(change),
  );
  if (changes.length === 0) return [];
  const context = await fetchVolumeContext(access);
  return changes.flatMap((change) => findUnpinnedFolderRisk(change, context) ?? []);
}

/** Returns no folders for a global service, whose tasks never change their node. */
function listNodeLocalFolders(spec: ServiceSpec): string[] {
  if (spec.mode.global || spec.mode.global_job) return [];
  return listUnsharedFolders(spec);
}

function mayAffectPlacement({ spec, before }: ProposedChange): boolean {
  const pickPlacementFields = (serviceSpec: ServiceSpec) => {
    const { mode, autoscale, volumes, task_template } = serviceSpec;
    return {
      mode,
      autoscale,
      volumes,
      placement: task_template.placement,
      mounts: task_template.container_spec.mounts,
    };
  };
  return !before || !isSameMessage(pickPlacementFields(spec), pickPlacementFields(before));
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

/**
 * Says that tasks may run on several nodes, each with its own folder. It does so only once: when the service first mounts
 * the folder, or loses whatever has pinned it to one node. That is a question if it has written data there.
 */
function findUnpinnedFolderRisk({ spec, before }: ProposedChange, context: VolumeWarningContext): Risk | undefined {
  const alreadyUnpinned = before ? listUnpinnedFolders(before, context) : [];
  const folders = listUnpinnedFolders(spec, context).filter((folder) => !alreadyUnpinned.includes(folder));
  if (folders.length === 0) return undefined;
  const constraint = `node.hostname==${(before && findPinnedNode(before, context)?.description?.hostname) || 'NODE'}`;
  const pinAdvice =
    spec.labels[STACK_LABEL] === undefined
      ? `"swarm service update --constraint-add ${shellQuote(constraint)} ${shellQuote(spec.name)}"`
      : `"${constraint}" under deploy.placement.constraints`;
  const text =
    `${spec.name}: its tasks can run on several nodes, and each uses the ${formatShortList(folders)} of its own host. ` +
    `For a single copy of the data, use a named volume, or keep the service on one node with ${pinAdvice}. ` +
    `If all nodes have the same files there, give it ${formatSetting('x-shared-paths', folders)}`;
  const task = buildFirstSlotTask(spec);
  const splitsData = spec.task_template.container_spec.mounts.some((mount) => {
    const path = cleanPath(findHostFolder(mount) ?? '');
    const isUnpinned = folders.some((folder) => cleanPath(folder) === path);
    return (
      isUnpinned && holdsData(task, mount.target, false) && context.nodes.some((node) => hasWrittenTo(spec, node, path))
    );
  });
  return splitsData ? createQuestion('SPLIT_DATA', [spec.name], text) : createWarning('unpinned_folder', text);
}

/**
 * Returns the folders for which nothing keeps the service's tasks on the node with the data. Two kinds of tasks are
 * kept there without a constraint. A task that is the folder's only user is always placed on the node with that folder.
 * A task whose local volume has the policy to wait for a lost node (`onLoss`) leaves only with a volume move, which has
 * its own warning.
 */
function listUnpinnedFolders(spec: ServiceSpec, context: VolumeWarningContext): string[] {
  const eligible = listEligibleNodes(spec, context);
  if (eligible.length < 2 || listRequiredVolumes(spec, context).some(({ onLoss }) => onLoss === 'wait')) return [];
  const returnsToFolder = (folder: string): boolean => isSoleUser(spec, folder, buildFirstSlotTask(spec));
  const isShared = (folder: string): boolean =>
    eligible.some((node) => getHostPathState(node, cleanPath(folder)).shared);
  return listNodeLocalFolders(spec).filter((folder) => !returnsToFolder(folder) && !isShared(folder));
}

const listEligibleNodes = (spec: ServiceSpec, context: VolumeWarningContext): Node[] =>
  listAllowedNodes(spec, context).filter((node) => node.spec.availability !== 'drain' && !node.status.has_left);

/** Returns the node to which the service is pinned by its folders, a volume or constraints, if there is exactly one. */
function findPinnedNode(spec: ServiceSpec, context: VolumeWarningContext): Node | undefined {
  const ids = listRequiredVolumes(spec, context).flatMap(({ record }) => record?.node_id || []);
  const withData = context.nodes.filter(
    ({ id, host_paths }) => ids.includes(id) || host_paths.some(({ services }) => services.includes(spec.name)),
  );
  const [onlyNode, secondNode] = withData.length > 0 ? withData : listEligibleNodes(spec, context);
  return secondNode ? undefined : onlyNode;
}
