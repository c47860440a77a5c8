/**
 * The progress of a rotation of the cluster's root CA, derived from what nodes report about their certificates. Pure.
 */
import { computeRootDigest } from '../../proto/join-token.js';
import type { Cluster, Node } from '../../proto/types.js';

export interface RotationProgress {
  /** The digest of the root CA certificate that remains after the rotation. */
  digest: string;
  /**
   * Nodes without a certificate issued by that root. The rotation waits for them, as long as they are in the cluster.
   */
  uncertified: Node[];
  /** Nodes that are up and also trust another root. A node that is down drops that root when it returns. */
  trustingOtherRoots: Node[];
}

export function computeRotationProgress(
  { root_ca }: Pick<Cluster, 'root_ca'>,
  nodes: Iterable<Node>,
): RotationProgress {
  const { rotation } = root_ca;
  const digest = rotation ? computeRootDigest(rotation.certificate.toString('utf8')) : root_ca.digest;
  const all = [...nodes];
  const getTlsInfo = ({ description }: Node) => description?.tls_info;
  return {
    digest,
    uncertified: all.filter((node) => getTlsInfo(node)?.issuer !== digest),
    trustingOtherRoots: all.filter(
      (node) => node.status.state === 'ready' && getTlsInfo(node)?.roots.join() !== digest,
    ),
  };
}
