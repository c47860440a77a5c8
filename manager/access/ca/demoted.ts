import { X509Certificate } from 'node:crypto';
import { readNodeCertificate, type NodeCertificateInfo } from '../../../proto/rpc/certificate.js';
import type { Node } from '../../../proto/types.js';
import { getEffectiveRole } from '../../rules/objects/role.js';

/**
 * Whether a node that presents a manager certificate has been demoted: the store has it as a worker, and has this
 * certificate or a later one. Without the second condition, a manager whose store lags would treat a node that was just
 * promoted as demoted.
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
