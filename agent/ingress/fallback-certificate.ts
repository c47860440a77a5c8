import { DAY, type Millis } from '../../lib/clock.js';
import { generateKeys, privateKeyToPem, SIGNATURE_ALGORITHM, X509CertificateGenerator } from '../../proto/x509.js';

/** Returns a certificate and its key that stand for no site. With it, health checks and answers to unknown names work. */
export async function fallbackPem(now: Millis): Promise<string> {
  const keys = await generateKeys();
  const certificate = await X509CertificateGenerator.createSelfSigned({
    name: [{ CN: ['no-certificate.invalid'] }],
    notBefore: new Date(now - DAY),
    notAfter: new Date(now + 3_650 * DAY),
    signingAlgorithm: SIGNATURE_ALGORITHM,
    keys,
  });
  return `${certificate.toString('pem')}\n${await privateKeyToPem(keys.privateKey)}`;
}
