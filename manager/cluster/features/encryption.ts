/** Gives a swarm from before encryption a setting for it. */
import { isNodeTooOld } from '../../../model/features/too-old.js';
import type { Cluster, ClusterSpec, Node } from '../../../proto/types.js';

/**
 * Nothing has checked the tunnels of such a swarm, so it gets `on`, which cuts no path. That waits for its last node,
 * which cannot follow a change, and so is no migration.
 */
export const computeUpgradedEncryption = (
  { spec: { network_encryption: stored } }: Cluster,
  nodes: Iterable<Node>,
): ClusterSpec['network_encryption'] =>
  stored === 'unset' && !Iterator.from(nodes).some(awaitsUpgrade) ? 'on' : stored;

const awaitsUpgrade = (node: Node): boolean => node.status.state !== 'down' && isNodeTooOld(node);
