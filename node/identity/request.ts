/** Creates a key on this host and gets a certificate for it from the cluster. The key never leaves this host. */
import { createPrivateKey, X509Certificate } from 'node:crypto';
import type { Clock } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import type { IssueNodeCertificateResponse } from '../../proto/gen/swarm/v1/IssueNodeCertificateResponse.js';
import { verifyNodeCertificate } from '../../proto/rpc/certificate.js';
import type { Identity } from '../../proto/rpc/identity.js';
import { splitCertificates, type TrustedRoots } from '../../proto/rpc/roots.js';
import { createNodeCsr, generateKeys, privateKeyToPem } from '../../proto/x509.js';

/** Sends a certificate signing request (PKCS #10, PEM) to a CA. */
export type CsrSender = (
  csr: Buffer,
  signal?: AbortSignal,
) => Promise<Pick<IssueNodeCertificateResponse, 'certificate' | 'root_certificate'>>;

/**
 * Returns a new key with its certificate, and the root CA certificates to trust from now on. The certificate must chain
 * both to those and to a root in `trust`, which this host trusts already. Throws the errors of `send`, and
 * CERTIFICATE_REFUSED.
 */
export async function requestIdentity(
  send: CsrSender,
  trust: TrustedRoots,
  clock: Clock,
  signal?: AbortSignal,
): Promise<Identity> {
  const keys = await generateKeys();
  const keyPem = await privateKeyToPem(keys.privateKey);
  const { certificate, root_certificate } = await send(Buffer.from(await createNodeCsr(keys)), signal);
  const certificatePem = certificate.toString('utf8');
  const issued = parseCertificate(certificatePem);
  const intermediates = splitCertificates(certificatePem).slice(1).map(parseCertificate);
  const rootPem = root_certificate.toString('utf8');
  verifyNodeCertificate(issued, trust, clock.now(), intermediates);
  const { nodeId, clusterId, role } = verifyNodeCertificate(issued, { ...trust, rootPem }, clock.now(), intermediates);
  if (!issued.checkPrivateKey(createPrivateKey(keyPem))) {
    throw swarmError('CERTIFICATE_REFUSED', { detail: 'it was issued for another key than the one asked for' });
  }
  return { nodeId, clusterId, role, certificatePem, keyPem, rootPem };
}

function parseCertificate(pem: string): X509Certificate {
  try {
    return new X509Certificate(pem);
  } catch (error) {
    throw swarmError('CERTIFICATE_REFUSED', { detail: 'the answer is not a certificate' }, { cause: error });
  }
}
