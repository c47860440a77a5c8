import { X509Certificate } from 'node:crypto';
import { readNodeCertificate, type NodeCertificateFacts } from '../../../proto/rpc/certificate.js';
import type { Node } from '../../../proto/types.js';
import { roleOf } from '../../rules/objects/role.js';

/**
 * Whether a node with a manager's certificate was demoted: it is a worker, and this certificate or a later one is in
 * the store. Without the second condition, a manager that lags behind would treat a node that was just promoted as
 * demoted.
 */
export function wasDemoted(
  node: Node | undefined,
  { role, serial, notBefore }: Pick<NodeCertificateFacts, 'role' | 'serial' | 'notBefore'>,
): boolean {
  if (role !== 'manager' || !node || roleOf(node) === 'manager' || node.certificate.certificate.length === 0)
    return false;
  const latest = readNodeCertificate(new X509Certificate(node.certificate.certificate));
  return latest.serial === serial || latest.notBefore > notBefore;
}
