/** Pure functions that describe the progress of a root CA rotation. */
import { computeRotationProgress } from '../../model/node/root-rotation.js';
import type { Cluster, Node } from '../../proto/types.js';
import type { PollResult } from './poll.js';

/** Limits the list of pending nodes, which has hundreds of entries at first in a large cluster. */
const LISTED_NODES_MAX = 10;

/** The result is `done` when every node that is up trusts only the new root. */
export function describeRotationProgress(cluster: Cluster, nodes: readonly Node[]): PollResult<string> {
  const { digest, uncertified, trustingOtherRoots: trustful } = computeRotationProgress(cluster, nodes);
  const isRotating = cluster.root_ca.rotation !== null;
  const pending = isRotating ? uncertified : trustful;
  const formatCount = (missing: readonly Node[]): string => `${nodes.length - missing.length}/${nodes.length} nodes`;
  const lines = [
    `desired root digest: ${digest}`,
    `  rotated TLS certificates:  ${formatCount(uncertified)}`,
    `  rotated CA certificates:   ${formatCount(isRotating ? nodes : trustful)}`,
    ...pending.slice(0, LISTED_NODES_MAX).map((node) => `  waiting for ${getDisplayName(node)}${explainDelay(node)}`),
    ...(pending.length > LISTED_NODES_MAX ? [`  waiting for ${pending.length - LISTED_NODES_MAX} more nodes`] : []),
  ];
  return { done: !isRotating && pending.length === 0, lines };
}

const getDisplayName = ({ id, spec, description }: Node): string => description?.hostname || spec.name || id;

function explainDelay({ id, status, description }: Node): string {
  if (status.state !== 'ready')
    return `, which is ${status.state}: start it, or run "swarm node rm --force ${id}" if it is lost`;
  return description?.tls_info ? '' : ', whose swarmd is too old: update it';
}
