import { generateKeys, privateKeyToPem, SIGNATURE_ALGORITHM, X509CertificateGenerator } from '../../proto/x509.js';

/** Returns a self-signed certificate with this common name, and its key or another one. */
export async function pemOf(name: string, key: 'own' | 'wrong' = 'own'): Promise<string> {
  const keys = await generateKeys();
  const certificate = await X509CertificateGenerator.createSelfSigned({
    name: [{ CN: [name] }],
    signingAlgorithm: SIGNATURE_ALGORITHM,
    keys,
  });
  const { privateKey } = key === 'own' ? keys : await generateKeys();
  return `${certificate.toString('pem')}\n${await privateKeyToPem(privateKey)}`;
}
