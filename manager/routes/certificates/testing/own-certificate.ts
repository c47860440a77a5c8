import type { Millis } from '../../../../lib/clock.js';
import { SystemRandom } from '../../../../lib/random.js';
import { createNodeCsr, generateKeys, privateKeyToPem } from '../../../../proto/x509.js';
import { createRoot, issueApiTlsCertificate } from '../../../access/ca/issue.js';

/** Returns a certificate for these hosts, its key, and the root of a new authority that has signed it, as PEM. */
export async function ownCertificate(
  hosts: readonly string[],
  now: Millis,
  lifetime: Millis,
): Promise<{ leaf: string; key: string; root: string }> {
  const [random, keys] = [new SystemRandom(), await generateKeys()];
  const root = await createRoot('Example, Inc.', now, random);
  const csr = Buffer.from(await createNodeCsr(keys));
  const leaf = await issueApiTlsCertificate(root, csr, { name: 'site', hosts }, { now, lifetime }, random);
  return { leaf, key: await privateKeyToPem(keys.privateKey), root: root.certificatePem };
}
