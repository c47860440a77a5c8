/**
 * Reads nodes' certificates, and verifies them. The subject is swarmkit's: CN is the node id, OU the role, O the
 * cluster id. TLS itself only proves that the peer holds the key. Everything else is checked here, so that a rejection
 * can state its reason, instead of just failing the handshake.
 */
import type { X509Certificate } from 'node:crypto';
import { hostname } from 'node:os';
import { parseTime, rfc3339, type Millis } from '../../lib/clock.js';
import { swarmError, type SwarmError } from '../../lib/errors.js';
import type { NodeRole } from '../types.js';
import { certificatesIn, isSignedBy, voucherOf, type Trust } from './roots.js';

export const ROLE_UNITS = { manager: 'swarm-manager', worker: 'swarm-worker' } as const satisfies Record<
  NodeRole,
  string
>;

export interface NodeCertificateFacts {
  nodeId: string;
  clusterId: string;
  role: NodeRole;
  notBefore: Millis;
  notAfter: Millis;
  /** Hexadecimal, and unique among the certificates of one root. */
  serial: string;
}

/** Returns the cluster id in a node's certificate, or in a root that the managers have created. */
function clusterIdOf(certificate: X509Certificate): string | undefined {
  return subjectFields(certificate, ['O'])[0];
}

/**
 * Parses a node's certificate, after checking that a trusted root has signed it, that it belongs to the same cluster,
 * and that it is valid at `now`. Throws CERTIFICATE_REFUSED with the reason.
 */
export function verifyNodeCertificate(
  certificate: X509Certificate,
  trust: Trust,
  now: Millis,
  between: readonly X509Certificate[] = [],
): ReturnType<typeof verifyOrigin> {
  const facts = verifyOrigin(certificate, trust, now, between);
  checkValidity(facts, now);
  return facts;
}

/** Like `verifyNodeCertificate`, but ignores the certificate's own validity period. */
export function verifyOrigin(
  certificate: X509Certificate,
  { rootPem, clusterId }: Trust,
  now: Millis,
  between: readonly X509Certificate[] = [],
): NodeCertificateFacts & { /** The root that it chains to, PEM. */ root: string } {
  const root = voucherOf(certificate, certificatesIn(rootPem), between, now);
  if (root === undefined) throw refused(strangeness(certificate, clusterId));
  const facts = readNodeCertificate(certificate);
  if (clusterId !== undefined && facts.clusterId !== clusterId)
    throw refused(`issued for another cluster, ${facts.clusterId}`);
  return { ...facts, root };
}

/** Parses a certificate without verifying it. Throws CERTIFICATE_REFUSED if it is not a node's. */
export function readNodeCertificate(certificate: X509Certificate): NodeCertificateFacts {
  const [nodeId, clusterId, unit] = subjectFields(certificate, ['CN', 'O', 'OU']);
  const role = unit === ROLE_UNITS.manager ? 'manager' : unit === ROLE_UNITS.worker ? 'worker' : undefined;
  if (!nodeId || !clusterId || !role) throw refused('it carries no node id, cluster id or role');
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
export function checkValidity(facts: { notBefore: Millis; notAfter: Millis }, now: Millis): void {
  const clock = `the clock of ${hostname()} says ${rfc3339(now)}`;
  if (now > facts.notAfter) throw refused(`expired at ${rfc3339(facts.notAfter)}, ${clock}`);
  if (now < facts.notBefore) throw refused(`not valid before ${rfc3339(facts.notBefore)}, ${clock}`);
}

function strangeness(certificate: X509Certificate, ours: string | undefined): string {
  if (isSignedBy(certificate, certificate)) return 'it is self-signed';
  const theirs = clusterIdOf(certificate);
  if (theirs && ours !== undefined && theirs !== ours) return `issued by another cluster, ${theirs}`;
  return "not signed by this cluster's root";
}

function subjectFields(certificate: X509Certificate, names: readonly ('CN' | 'O' | 'OU')[]): (string | undefined)[] {
  // Undefined for an empty subject, and a list for a repeated field. Neither is in our certificates.
  const subject = certificate.toLegacyObject().subject as Partial<Record<string, unknown>> | undefined;
  return names.map((name) => subject?.[name]).map((value) => (typeof value === 'string' ? value : undefined));
}

const refused = (detail: string): SwarmError => swarmError('CERTIFICATE_REFUSED', { detail });
