import { isHostFolder } from '../../../model/directories/directory.js';
import type { MountOverlap, WorkloadMount } from '../../../model/directories/sharing.js';
import { findingOn } from '../../../model/host-paths/entries.js';
import type { Node } from '../../../proto/types.js';

/** Whether the mount leads to a network file system on one of the nodes. */
export const isOnNetwork = ({ directory, isRemote }: WorkloadMount, nodes: readonly Node[]): boolean =>
  isRemote || (isHostFolder(directory) && nodes.some((node) => findingOn(node, directory.path).shared));

/** Whether both mounts lead to the same files, although their tasks are on different nodes. */
export const isSharedStorage = (
  { own, other }: MountOverlap,
  ownNodes: readonly Node[],
  otherNodes: readonly Node[],
): boolean => isOnNetwork(own, ownNodes) && isOnNetwork(other, otherNodes);
