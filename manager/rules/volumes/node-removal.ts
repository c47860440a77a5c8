/** Decides whether the removal of a node needs consent, because the swarm would forget what protects some data. Pure. */
import { swarmError } from '../../../lib/errors.js';
import { capitalize } from '../../../lib/human.js';
import { formatShortList } from '../../../lib/short-list.js';
import { listFolderOwners } from '../../../model/dataset/writers.js';
import { describeSharedWriter, listKeptDirectories } from '../../../model/directories/shared-writers.js';
import { listHostBinds } from '../../../model/host-paths/binds.js';
import { getHostPathState, hasContent } from '../../../model/host-paths/entries.js';
import { formatNodeArgument, getNodeName } from '../../../model/node/name.js';
import { mayStillWrite } from '../../../model/task/writing.js';
import { resolveOnLossPolicy } from '../../../model/volume/binding.js';
import { isBuiltIn } from '../../../model/volume/built-in.js';
import { isTrueCopyLost } from '../../../model/volume/fallbacks.js';
import { formatRecordName } from '../../../model/volume/host-folder.js';
import { listNodeVolumes } from '../../../model/volume/lost-data.js';
import { buildSlotTasks } from '../../../model/volume/policy.js';
import { selectDefaultBackups, canReadBackup } from '../../../model/volume/secondary-backups.js';
import type { RemoveNodeRequest } from '../../../proto/gen/swarm/v1/RemoveNodeRequest.js';
import type { Node, Service, Volume } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { holdsData, HostPathPlacement } from './host-path-placement.js';

/**
 * Throws NODE_HAS_DATA. Users type `force` for a manager, or for a node that is up, so it counts as consent only from a
 * client that has no other flag.
 */
export function checkRemovalConsent(view: StoreView, node: Node, request: RemoveNodeRequest): void {
  const { force, accept_data_risk: isAccepted = force } = request;
  if (isAccepted) return;
  const [first, ...others] = [
    ...describeWriters(view, node),
    ...describeFolders(view, node),
    ...describeBackups(view, node),
  ];
  if (first === undefined) return;
  const hint = request.accept_data_risk === undefined ? ['To remove the node anyway, use --force'] : [];
  throw swarmError('NODE_HAS_DATA', { why: [first, ...others.map(capitalize), ...hint].join('. ') });
}

/** The backups on a node that is gone count only where the data is lost too. Other data gets a new holder anyway. */
function describeBackups(view: StoreView, node: Node): string[] {
  const name = getNodeName(node);
  const held = Array.from(view.volumes.values(), selectDefaultBackups).filter(
    ({ node_id, has_data, backup_status }) =>
      has_data && node_id !== node.id && backup_status.holder_ids.includes(node.id),
  );
  const isLost = (volume: Volume): boolean =>
    isTrueCopyLost(volume, view) && resolveOnLossPolicy(volume, view.cluster()) !== 'empty';
  const lost = held.filter(isLost);
  const moving = held.filter(
    (volume) => !isLost(volume) && volume.in_use && isBuiltIn(volume.policy.backup) && node.status.state === 'ready',
  );
  const describe = (volumes: readonly Volume[], rest: string): string[] =>
    volumes.length === 0
      ? []
      : [`node ${name} has the last backup of ${formatShortList(volumes.map(formatRecordName))}${rest}`];
  return [
    ...describe(lost, ', which may be the only copy. First use "swarm node restore"'),
    ...describe(moving, '. Drain the node, and a new backup is made on another within minutes'),
  ];
}

function describeWriters(view: StoreView, node: Node): string[] {
  const tasks = node.status.has_left ? [] : [...view.tasks.byNode(node.id)].filter((task) => mayStillWrite(task, node));
  const writers = tasks.flatMap((task) => listKeptDirectories(task, view)).map(describeSharedWriter);
  return writers.length === 0
    ? []
    : [
        `${formatShortList(writers)}. The removal stops no container, so a second writer could destroy those files. ` +
          'First run "swarm leave" there, or switch the host off',
      ];
}

function describeFolders(view: StoreView, node: Node): string[] {
  /** The same host, if it has joined again. */
  const successors = [...view.nodes.values()].filter(
    (other) => other !== node && other.status.state === 'ready' && getNodeName(other) === getNodeName(node),
  );
  const isOnlyCopy = (path: string): boolean =>
    isLocalFolder(node, path) && !successors.some((other) => hasContent(getHostPathState(other, path)));
  const used = [...view.services.values()].flatMap((service) => listNeededFolders(view, service, node));
  // A removed stack may be deployed again.
  const unused = node.host_paths.flatMap(({ path }) =>
    listFolderOwners(view, node, path).some((name) => !view.services.byName(name)) && holdsData(view, node, path)
      ? path
      : [],
  );
  const folders = [...new Set([...used, ...unused])].filter(isOnlyCopy).sort();
  return folders.length === 0
    ? []
    : [
        `node ${getNodeName(node)} has the only copy of ${folders.join(', ')}. ` +
          'Without that node, tasks start on any other that has the path or may create it, even if it is empty' +
          adviseOnFolderRestore(view, node),
      ];
}

/** After the removal, a task may start on an empty folder before anybody can restore it. */
function adviseOnFolderRestore(view: StoreView, node: Node): string {
  const isRestorable = (volume: Volume): boolean => volume.host_folder !== null && canReadBackup(volume, view.nodes);
  return node.status.state === 'down' && listNodeVolumes([node.id], view).some(isRestorable)
    ? `. To bring back its last backup, first use "swarm node restore ${formatNodeArgument(node, view.nodes)}"`
    : '';
}

/** Returns the folders that the service writes to, and whose data the scheduler expects on the node. */
function listNeededFolders(view: StoreView, service: Service, node: Node): string[] {
  if (service.spec.task_template.container_spec.mounts.length === 0) return [];
  return buildSlotTasks(service.spec).flatMap((task) => {
    const binds = listHostBinds(task).filter(({ writes }) => writes);
    const { requirements } = new HostPathPlacement(view, task, service, binds);
    return requirements.flatMap(({ path, nodesWithPath }) => (nodesWithPath.includes(node) ? path : []));
  });
}

function isLocalFolder(node: Node, path: string): boolean {
  const { shared, content } = getHostPathState(node, path);
  return !shared && content !== 'special' && content !== 'file';
}
