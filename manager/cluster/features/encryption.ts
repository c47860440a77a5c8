/** Gives an upgraded swarm a setting for encryption, unless a user has turned it off. */
import { LAST_RELEASE } from '../../../lib/version.js';
import { REQUIRED_ENCRYPTION_LEVEL } from '../../../model/features/levels.js';
import { isNodeTooOld } from '../../../model/features/too-old.js';
import type { Cluster, ClusterSpec, Node } from '../../../proto/types.js';

/**
 * Returns the setting for a cluster whose feature level becomes `level`. It is written together with that level, so all
 * managers apply the same mode at any time.
 *
 * A swarm of the last release gets `required`, since `swarm upgrade` has checked its tunnels. Nothing has checked those
 * of an older swarm, so it gets `on`, which cuts no path. That waits for its last node, which cannot follow a change.
 */
export function computeUpgradedEncryption(
  { spec: { network_encryption: stored }, feature_level }: Cluster,
  level: number,
  nodes: Iterable<Node>,
): ClusterSpec['network_encryption'] {
  if (level < REQUIRED_ENCRYPTION_LEVEL || stored === 'off') return stored;
  if (feature_level === LAST_RELEASE.level) return 'required';
  return stored === 'unset' && !Iterator.from(nodes).some(awaitsUpgrade) ? 'on' : stored;
}

const awaitsUpgrade = (node: Node): boolean => node.status.state !== 'down' && isNodeTooOld(node);
