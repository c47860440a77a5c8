/**
 * Verifies certificate chains. A node trusts one root CA, or two during a root rotation. During a rotation,
 * certificates from the new root come with a cross-signed intermediate: the new root's name and key, signed by the old
 * root. So nodes that know only the old root accept them too.
 */
import { X509Certificate } from 'node:crypto';
import { parseTime, type Millis } from '../../lib/clock.js';
import { computeRootDigest } from '../join-token.js';

/** What a node trusts. */
export interface TrustedRoots {
  /** PEM: the roots, beginning with the one that must sign this node's certificate. */
  rootPem: string;
  /** Undefined: any cluster that these roots sign for. */
  clusterId?: string;
}

const PEM_CERTIFICATE = /-----BEGIN CERTIFICATE-----[^]*?-----END CERTIFICATE-----\n?/g;

/** Returns each certificate in a PEM text. */
export function splitCertificates(pem: string): string[] {
  return pem.match(PEM_CERTIFICATE) ?? [];
}

/** Parsing a certificate costs more than verifying one, and each connection needs the same one or two roots. */
const parsedRoots = new Map<string, X509Certificate>();
const PARSED_ROOTS_MAX = 8;

function getParsedRoot(pem: string): X509Certificate {
  const root = parsedRoots.get(pem) ?? new X509Certificate(pem);
  if (parsedRoots.size >= PARSED_ROOTS_MAX) parsedRoots.clear();
  parsedRoots.set(pem, root);
  return root;
}

export function isSignedBy(certificate: X509Certificate, issuer: X509Certificate): boolean {
  return certificate.checkIssued(issuer) && certificate.verify(issuer.publicKey);
}

/**
 * Returns the root (PEM) that has signed the certificate, directly or through one of `intermediates`. Returns undefined
 * if the certificate is not trusted.
 */
export function findIssuingRoot(
  certificate: X509Certificate,
  roots: readonly string[],
  intermediates: readonly X509Certificate[],
  now: Millis,
): string | undefined {
  const isIssuer = (candidate: X509Certificate): boolean =>
    candidate.ca &&
    parseTime(candidate.validFrom) <= now &&
    now <= parseTime(candidate.validTo) &&
    isSignedBy(certificate, candidate);
  const findSigningRoot = (candidate: X509Certificate): string | undefined =>
    roots.find((root) => isSignedBy(candidate, getParsedRoot(root)));
  return (
    findSigningRoot(certificate) ??
    intermediates
      .filter(isIssuer)
      .map(findSigningRoot)
      .find((root) => root !== undefined)
  );
}

/**
 * Returns digests of roots: the one that has signed a node's certificate ("" if the node does not trust it),
 * and those that the node trusts.
 */
export function computeTlsInfo({ certificatePem, rootPem }: TrustedRoots & { certificatePem: string }): {
  issuer: string;
  roots: string[];
} {
  const certificate = new X509Certificate(certificatePem);
  const roots = splitCertificates(rootPem);
  const issuer = findIssuingRoot(certificate, roots, [], 0);
  return { issuer: issuer === undefined ? '' : computeRootDigest(issuer), roots: roots.map(computeRootDigest) };
}
