import type { Millis } from '../../lib/clock.js';
import { SeededRandom } from '../../lib/random.js';
import { createNodeCsr, generateKeys, privateKeyToPem } from '../../proto/x509.js';
import { createRoot, issueApiTlsCertificate } from '../access/ca/issue.js';

export const SITE_LIFETIME: Millis = 90 * 86_400_000;

/** For tests: the two files that users get from an authority. */
export async function siteFiles(hosts: string[], now: Millis): Promise<{ chain: string; key: string }> {
  const random = new SeededRandom(1);
  const [root, keys] = await Promise.all([createRoot('Example CA', now, random), generateKeys()]);
  const request = Buffer.from(await createNodeCsr(keys));
  const leaf = await issueApiTlsCertificate(
    root,
    request,
    { name: 'site', hosts },
    { now, lifetime: SITE_LIFETIME },
    random,
  );
  return { chain: `${leaf.trimEnd()}\n${root.certificatePem}\n`, key: await privateKeyToPem(keys.privateKey) };
}
