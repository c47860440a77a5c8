import { X509Certificate } from 'node:crypto';
import { readNodeCertificate, type NodeCertificateInfo } from '../../../proto/rpc/certificate.js';
import type { Node } from '../../../proto/types.js';
import { getEffectiveRole } from '../../rules/objects/role.js';

/**
 * Whether a node that presents a manager certificate has been demoted. That is so if the cluster store lists the node
 * as a worker, and the node's stored certificate is the presented one or a later one. The certificate is compared
 * because this manager's store may lag: it would then still list a node that was just promoted as a worker.
 */
export function wasDemoted(
  node: Node | undefined,
  { role, serial, notBefore }: Pick<NodeCertificateInfo, 'role' | 'serial' | 'notBefore'>,
): boolean {
  if (role !== 'manager' || !node || getEffectiveRole(node) === 'manager' || node.certificate.certificate.length === 0)
    return false;
  const latest = readNodeCertificate(new X509Certificate(node.certificate.certificate));
  return latest.serial === serial || latest.notBefore > notBefore;
}
