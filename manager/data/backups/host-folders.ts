/** The steps in which the backup and the restore of a host folder differ from those of a volume. */
import { isWithin } from '../../../model/host-paths/binds.js';
import { getNodeName } from '../../../model/node/name.js';
import { getFutureNodeId } from '../../../model/volume/activity.js';
import type { FolderRestore } from '../../../model/volume/calls/folder-backups.js';
import type { FolderRecord } from '../../../proto/gen/swarm/v1/FolderRecord.js';
import type { HostPath, Node, Volume } from '../../../proto/types.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import type { StoreView } from '../../store/types.js';
import type { SingleVolumeRun } from '../volumes/run.js';

/** Has the node check the folder before a backup, and records whether it is a single file. */
export async function checkHostFolder(run: SingleVolumeRun, callNode: CallNode, signal: AbortSignal): Promise<void> {
  const { host_folder: folder, node_id: nodeId } = run.volume;
  if (!folder) return;
  const { file } = await callNode(nodeId, 'folder-check', { path: folder.path }, { signal });
  if (file !== folder.file) await run.update((volume) => ({ ...volume, host_folder: { ...folder, file } }));
}

/** A user's own read-only files are only brought to where they are missing, unless the user asks for just them. */
export const buildFolderRestore = (
  { volume, operation }: Pick<SingleVolumeRun, 'volume' | 'operation'>,
  { path, file, is_read_only }: FolderRecord,
  staging: string,
): FolderRestore => ({
  volume: volume.name,
  staging,
  path,
  isFile: file !== '',
  keepsExisting: is_read_only && (operation.stack !== '' || operation.node_id !== volume.node_id),
});

/** The former data is in files of the host, which the swarm does not manage. So the record lists no copies. */
export function withRestoredFolder(volume: Volume, folder: FolderRecord, nodeId: string): Volume {
  const arriving_services = nodeId === volume.node_id ? folder.arriving_services : volume.services;
  return {
    ...volume,
    node_id: nodeId,
    generation: volume.generation + 1,
    has_data: true,
    host_folder: { ...folder, arriving_services },
  };
}

/** Records the host that a restore on another node leaves with the later writes, so that its return can be reported. */
export function withFormerHost(view: StoreView, { node_id, operation }: Volume, folder: FolderRecord): FolderRecord {
  const node = view.nodes.get(node_id);
  return node && operation?.node_id !== node_id ? { ...folder, former_host: getNodeName(node) } : folder;
}

/** Returns the node as it will be once a restore has brought the folder there, with the paths within it. */
export function withReportedFolder(node: Node, { path, file }: FolderRecord): Node {
  const content = file === '' ? 'files' : 'file';
  const host_paths = node.host_paths.map((entry): HostPath =>
    isWithin(entry.path, path) ? { ...entry, content } : entry,
  );
  return { ...node, host_paths };
}

/** Returns the records that share a service with this one, where one of the two is a host folder. */
export function listFolderCompanions(view: StoreView, volume: Volume): Volume[] {
  // Other nodes may have the same settings, so those decide on a node only once a restore has brought them there.
  const decidesNode = (other: Volume): boolean =>
    other.host_folder?.is_written !== false ||
    other.host_folder.arriving_services.length > 0 ||
    getFutureNodeId(other) !== other.node_id;
  return [...view.volumes.values()].filter(
    (other) =>
      other.id !== volume.id &&
      other.in_use &&
      other.has_data &&
      !other.has_driver &&
      (other.host_folder ?? volume.host_folder) !== null &&
      other.services.some((name) => volume.services.includes(name)) &&
      decidesNode(other),
  );
}
