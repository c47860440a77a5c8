/**
 * Reads nodes' certificates, and verifies them. The subject is swarmkit's: CN is the node id, OU the role, O the
 * cluster id. TLS itself only proves that the peer holds the key. Everything else is checked here, so that a rejection
 * can state its reason, instead of just failing the handshake.
 */
import type { X509Certificate } from 'node:crypto';
import { hostname } from 'node:os';
import { parseTime, formatRfc3339, type Millis } from '../../lib/clock.js';
import { swarmError, type SwarmError } from '../../lib/errors.js';
import type { NodeRole } from '../types.js';
import { splitCertificates, isSignedBy, findIssuingRoot, type TrustedRoots } from './roots.js';

export const ROLE_UNITS = { manager: 'swarm-manager', worker: 'swarm-worker' } as const satisfies Record<
  NodeRole,
  string
>;

export interface NodeCertificateInfo {
  nodeId: string;
  clusterId: string;
  role: NodeRole;
  notBefore: Millis;
  notAfter: Millis;
  /** Hexadecimal, and unique among the certificates of one root. */
  serial: string;
}

/** Returns the cluster id in a node's certificate, or in a root that the managers have created. */
function readClusterId(certificate: X509Certificate): string | undefined {
  return readSubjectFields(certificate, ['O'])[0];
}

/**
 * Parses a node's certificate, after checking that a trusted root has signed it, that it belongs to the same cluster,
 * and that it is valid at `now`. Throws CERTIFICATE_REFUSED with the reason.
 */
export function verifyNodeCertificate(
  certificate: X509Certificate,
  trust: TrustedRoots,
  now: Millis,
  intermediates: readonly X509Certificate[] = [],
): ReturnType<typeof verifyOrigin> {
  const info = verifyOrigin(certificate, trust, now, intermediates);
  checkValidity(info, now);
  return info;
}

/** Like `verifyNodeCertificate`, but ignores the certificate's own validity period. */
export function verifyOrigin(
  certificate: X509Certificate,
  { rootPem, clusterId }: TrustedRoots,
  now: Millis,
  intermediates: readonly X509Certificate[] = [],
): NodeCertificateInfo & { /** The root that it chains to, PEM. */ root: string } {
  const root = findIssuingRoot(certificate, splitCertificates(rootPem), intermediates, now);
  if (root === undefined) throw createRefusedError(explainUntrusted(certificate, clusterId));
  const info = readNodeCertificate(certificate);
  if (clusterId !== undefined && info.clusterId !== clusterId)
    throw createRefusedError(`issued for another cluster, ${info.clusterId}`);
  return { ...info, root };
}

/** Parses a certificate without verifying it. Throws CERTIFICATE_REFUSED if it is not a node's. */
export function readNodeCertificate(certificate: X509Certificate): NodeCertificateInfo {
  const [nodeId, clusterId, unit] = readSubjectFields(certificate, ['CN', 'O', 'OU']);
  const role = unit === ROLE_UNITS.manager ? 'manager' : unit === ROLE_UNITS.worker ? 'worker' : undefined;
  if (!nodeId || !clusterId || !role) throw createRefusedError('it carries no node id, cluster id or role');
  return {
    nodeId,
    clusterId,
    role,
    notBefore: parseTime(certificate.validFrom),
    notAfter: parseTime(certificate.validTo),
    serial: certificate.serialNumber,
  };
}

/** Throws CERTIFICATE_REFUSED outside the validity period. */
export function checkValidity(info: { notBefore: Millis; notAfter: Millis }, now: Millis): void {
  const clockText = `the clock of ${hostname()} says ${formatRfc3339(now)}`;
  if (now > info.notAfter) throw createRefusedError(`expired at ${formatRfc3339(info.notAfter)}, ${clockText}`);
  if (now < info.notBefore) throw createRefusedError(`not valid before ${formatRfc3339(info.notBefore)}, ${clockText}`);
}

function explainUntrusted(certificate: X509Certificate, ownClusterId: string | undefined): string {
  if (isSignedBy(certificate, certificate)) return 'it is self-signed';
  const issuerClusterId = readClusterId(certificate);
  if (issuerClusterId && ownClusterId !== undefined && issuerClusterId !== ownClusterId)
    return `issued by another cluster, ${issuerClusterId}`;
  return "not signed by this cluster's root";
}

function readSubjectFields(
  certificate: X509Certificate,
  names: readonly ('CN' | 'O' | 'OU')[],
): (string | undefined)[] {
  // Undefined for an empty subject, and a list for a repeated field. Neither is in our certificates.
  const subject = certificate.toLegacyObject().subject as Partial<Record<string, unknown>> | undefined;
  return names.map((name) => subject?.[name]).map((value) => (typeof value === 'string' ? value : undefined));
}

const createRefusedError = (detail: string): SwarmError => swarmError('CERTIFICATE_REFUSED', { detail });
