/**
 * The progress of a rotation of the cluster's root CA, derived from what nodes report about their certificates. Pure.
 */
import { rootDigest } from '../../proto/join-token.js';
import type { Cluster, Node } from '../../proto/types.js';

export interface RotationProgress {
  /** The digest of the root that remains after the rotation. */
  digest: string;
  /**
   * Nodes without a certificate issued by that root. The rotation waits for them, as long as they are in the cluster.
   */
  uncertified: Node[];
  /** Nodes that are up and also trust another root. A node that is down drops that root when it returns. */
  trustful: Node[];
}

export function rotationProgress({ root_ca }: Pick<Cluster, 'root_ca'>, nodes: Iterable<Node>): RotationProgress {
  const { rotation } = root_ca;
  const digest = rotation ? rootDigest(rotation.certificate.toString('utf8')) : root_ca.digest;
  const all = [...nodes];
  const infoOf = ({ description }: Node) => description?.tls_info;
  return {
    digest,
    uncertified: all.filter((node) => infoOf(node)?.issuer !== digest),
    trustful: all.filter((node) => node.status.state === 'ready' && infoOf(node)?.roots.join() !== digest),
  };
}
