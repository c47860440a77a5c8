/** Pure functions that describe the progress of a root CA rotation. */
import { rotationProgress } from '../../model/node/root-rotation.js';
import type { Cluster, Node } from '../../proto/types.js';
import type { PollResult } from './poll.js';

/** Limits the list of pending nodes, which has hundreds of entries at first in a large cluster. */
const NAMED_MAX = 10;

/** The result is `done` when every node that is up trusts only the new root. */
export function rotationLook(cluster: Cluster, nodes: readonly Node[]): PollResult<string> {
  const { digest, uncertified, trustful } = rotationProgress(cluster, nodes);
  const isUnderWay = cluster.root_ca.rotation !== null;
  const left = isUnderWay ? uncertified : trustful;
  const of = (missing: readonly Node[]): string => `${nodes.length - missing.length}/${nodes.length} nodes`;
  const lines = [
    `desired root digest: ${digest}`,
    `  rotated TLS certificates:  ${of(uncertified)}`,
    `  rotated CA certificates:   ${of(isUnderWay ? nodes : trustful)}`,
    ...left.slice(0, NAMED_MAX).map((node) => `  waiting for ${nameOf(node)}${whyOf(node)}`),
    ...(left.length > NAMED_MAX ? [`  waiting for ${left.length - NAMED_MAX} more nodes`] : []),
  ];
  return { done: !isUnderWay && left.length === 0, lines };
}

const nameOf = ({ id, spec, description }: Node): string => description?.hostname || spec.name || id;

function whyOf({ id, status, description }: Node): string {
  if (status.state !== 'ready')
    return `, which is ${status.state}: start it, or run "swarm node rm --force ${id}" if it is lost`;
  return description?.tls_info ? '' : ', whose swarmd is too old: update it';
}
