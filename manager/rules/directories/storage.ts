/**
 * Decides whether mounts lead to a network file system, where tasks on different nodes can reach the same files. A node
 * reports such a host path as `shared`. A mount `isRemote` if it is a volume on a file server, such as an NFS export.
 */
import { isHostFolder } from '../../../model/directories/directory.js';
import type { MountOverlap, WorkloadMount } from '../../../model/directories/sharing.js';
import { getHostPathState } from '../../../model/host-paths/entries.js';
import type { Node } from '../../../proto/types.js';

/** Whether the mount leads to a network file system on one of the nodes. */
export const isOnNetworkStorage = ({ directory, isRemote }: WorkloadMount, nodes: readonly Node[]): boolean =>
  isRemote || (isHostFolder(directory) && nodes.some((node) => getHostPathState(node, directory.path).shared));

/** Whether both mounts lead to the same files, although their tasks are on different nodes. */
export const isSharedStorage = (
  { own, other }: MountOverlap,
  ownNodes: readonly Node[],
  otherNodes: readonly Node[],
): boolean => isOnNetworkStorage(own, ownNodes) && isOnNetworkStorage(other, otherNodes);
