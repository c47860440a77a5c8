/**
 * Signs node certificates, either with the root key that the managers have, or through an external CA that has the key.
 */
import { X509Certificate } from 'node:crypto';
import type { Millis } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import type { Random } from '../../../lib/random.js';
import { ROLE_UNITS, verifyNodeCertificate } from '../../../proto/rpc/certificate.js';
import type { Identity } from '../../../proto/rpc/identity.js';
import { splitCertificates, findIssuingRoot } from '../../../proto/rpc/roots.js';
import type { Cluster } from '../../../proto/types.js';
import { createNodeCsr, generateKeys, privateKeyToPem, createReissueCsr } from '../../../proto/x509.js';
import {
  getCurrentRootSigner,
  getTrustedRootsPem,
  getActiveSigner,
  getCertificateValidity,
  type CertificateSigner,
} from './cluster.js';
import { signExternally } from './external.js';
import {
  verifyCsr,
  crossSign,
  issueNodeCertificate,
  type RootCaKeyPair,
  type NodeCertificateSubject,
} from './issue.js';

export interface CertificateSigningOptions {
  now: Millis;
  /** Expiry of the certificate, which overrides the cluster's certificate lifetime. An external CA ignores it. */
  notAfter?: Millis | undefined;
  random: Random;
  /** This manager's certificate and key, with which it authenticates to external CAs. Undefined if it has none yet. */
  identity: Identity | undefined;
}

/**
 * Returns the certificate in PEM, without its chain. If `signer.urls` lists external CAs, one of them signs, and its
 * answer is verified. Throws CSR_INVALID, EXTERNAL_CA.
 */
export async function signNodeCertificate(
  cluster: Cluster,
  signer: CertificateSigner,
  csr: Uint8Array,
  subject: NodeCertificateSubject,
  { now, notAfter, random, identity }: CertificateSigningOptions,
): Promise<string> {
  const { urls } = signer;
  const validity = notAfter === undefined ? getCertificateValidity(cluster, now) : { now, lifetime: notAfter - now };
  if (urls.length === 0) return issueNodeCertificate(signer, csr, subject, validity, random);
  const key = await verifyCsr(csr);
  /** A node's role is encoded as the OU of its certificate. */
  const organizationalUnit = ROLE_UNITS[subject.role];
  const request = {
    certificate_request: Buffer.from(csr).toString('utf8'),
    hosts: [organizationalUnit, subject.nodeId],
    subject: { CN: subject.nodeId, names: [{ O: subject.clusterId, OU: organizationalUnit }] },
  };
  const roots = getTrustedRootsPem(cluster);
  const [pem = ''] = splitCertificates(await signExternally(urls, request, { roots, identity }));
  const createExternalCaError = (detail: string) => swarmError('EXTERNAL_CA', { url: urls.join(', '), detail });
  if (pem === '') throw createExternalCaError('its answer holds no certificate');
  const certificate = new X509Certificate(pem);
  const trust = { rootPem: signer.certificatePem, clusterId: subject.clusterId };
  const { nodeId, role } = verifyNodeCertificate(certificate, trust, now, []);
  const hasRequestedKey = certificate.publicKey
    .export({ type: 'spki', format: 'der' })
    .equals(Buffer.from(key.rawData));
  if (nodeId !== subject.nodeId || role !== subject.role || !hasRequestedKey)
    throw createExternalCaError('its certificate is for another node');
  return certificate.toString();
}

/**
 * Cross-signs a new root CA, for a root rotation. Returns a certificate with the name and key of the root `next`,
 * signed by the current root, in PEM. With it, nodes that know only the current root trust what `next` has signed. A
 * root whose `keyPem` is empty has its key at an external CA. Throws ROOT_INVALID, EXTERNAL_CA.
 */
export async function signNextRoot(
  cluster: Cluster,
  next: RootCaKeyPair,
  { now, random, identity }: CertificateSigningOptions,
): Promise<string> {
  const { urls, ...current } = getCurrentRootSigner(cluster);
  if (current.keyPem !== '') return crossSign(next.certificatePem, current, random);
  if (next.keyPem === '')
    throw swarmError('ROOT_INVALID', {
      detail: 'one external CA cannot follow another: rotate to a root with its key in between',
    });
  if (urls.length === 0)
    throw swarmError('ROOT_INVALID', { detail: 'no remaining external CA signs with the current root' });
  const certificate_request = await createReissueCsr(next.certificatePem, next.keyPem);
  const answer = await signExternally(
    urls,
    { certificate_request, profile: 'CA' },
    { roots: getTrustedRootsPem(cluster), identity },
  );
  const [pem = ''] = splitCertificates(answer);
  const signed = pem === '' ? undefined : new X509Certificate(pem);
  const hasNextRootKey = signed?.publicKey.equals(new X509Certificate(next.certificatePem).publicKey);
  if (!signed?.ca || !hasNextRootKey || findIssuingRoot(signed, [current.certificatePem], [], now) === undefined) {
    const detail = 'its profile "CA" gives no certificate for the new root that may sign others';
    throw swarmError('EXTERNAL_CA', { url: urls.join(', '), detail });
  }
  return signed.toString();
}

/**
 * Creates the identity of the manager that creates or restores the cluster, since there is no other manager yet to ask.
 */
export async function issueForSelf(options: {
  cluster: Cluster;
  nodeId: string;
  now: Millis;
  random: Random;
}): Promise<Identity> {
  const { cluster, nodeId, now, random } = options;
  const keys = await generateKeys();
  const csr = Buffer.from(await createNodeCsr(keys));
  const subject = { nodeId, clusterId: cluster.id, role: 'manager' } as const;
  const signer = getActiveSigner(cluster);
  const leafPem = await signNodeCertificate(cluster, signer, csr, subject, { now, random, identity: undefined });
  const certificatePem = leafPem + signer.chainPem;
  return {
    ...subject,
    certificatePem,
    keyPem: await privateKeyToPem(keys.privateKey),
    rootPem: getTrustedRootsPem(cluster),
  };
}
