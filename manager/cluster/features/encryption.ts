/** Gives an upgraded swarm the default of a new one: encryption is `required`, unless a user has turned it off. */
import { REQUIRED_ENCRYPTION_LEVEL } from '../../../model/features/levels.js';
import type { Cluster, ClusterSpec, Node } from '../../../proto/types.js';

/**
 * Returns the setting for a cluster whose feature level becomes `level`. It is written together with that level, so all
 * managers apply the same mode at any time.
 *
 * Below that level, `on` was the default, and nobody's choice. A swarm without a setting also waits for its workers,
 * since those that know no tunnels would be cut off until their upgrade.
 */
export function computeUpgradedEncryption(
  { spec: { network_encryption: stored }, feature_level }: Cluster,
  level: number,
  nodes: Iterable<Node>,
): ClusterSpec['network_encryption'] {
  if (level < REQUIRED_ENCRYPTION_LEVEL) return stored;
  if (stored === 'on' && feature_level < REQUIRED_ENCRYPTION_LEVEL) return 'required';
  return stored === 'unset' && !Iterator.from(nodes).some(knowsNoTunnels) ? 'required' : stored;
}

const knowsNoTunnels = ({ status, description }: Node): boolean => status.state !== 'down' && !description?.encryption;
