/**
 * Creates the keys of issuers, and the certificates that the cluster's own CA signs for websites. An issuer is an
 * account at an ACME authority, or that internal CA.
 */
import { assert } from '../../../lib/assert.js';
import { DAY, type Millis } from '../../../lib/clock.js';
import type { Random } from '../../../lib/random.js';
import { readSitePem } from '../../../model/route/certificate-pem.js';
import type { IssuedCertificate, Issuer } from '../../../proto/types.js';
import { createNodeCsr, generateKeys, privateKeyToPem } from '../../../proto/x509.js';
import { createRoot, issueApiTlsCertificate } from '../../access/ca/issue.js';
import { computeThumbprint } from './acme/jws.js';
import { toIssuedCertificate } from './issued.js';
import { isInternalIssuer, type IssuerConfig } from './issuer-config.js';

const INTERNAL_LIFETIME: Millis = 90 * DAY;
/** RFC 5280 */
const COMMON_NAME_MAX = 64;

export const generateKeyPem = async (): Promise<string> => privateKeyToPem((await generateKeys()).privateKey);

/**
 * Creates the keys of an issuer: a root certificate for the internal CA, or an ACME account key (`eab_id` is the id of
 * its external account binding). The internal CA's root is separate from the root CA of the nodes, so trusting it for
 * websites has no effect on the cluster.
 */
export async function generateIssuerKeys(
  config: IssuerConfig,
  clusterId: string,
  now: Millis,
  random: Random,
): Promise<Partial<Issuer>> {
  if (isInternalIssuer(config)) {
    const { certificatePem: root, keyPem: key } = await createRoot(clusterId, now, random, 'swarm-ts sites');
    return { key, root };
  }
  const key = await generateKeyPem();
  return { key, thumbprint: computeThumbprint(key), eab_id: config.eab_id, account_url: '' };
}

export async function signWithInternalIssuer(
  issuer: Issuer,
  host: string,
  now: Millis,
  random: Random,
): Promise<IssuedCertificate> {
  const keys = await generateKeys();
  const [csr, key] = [Buffer.from(await createNodeCsr(keys)), await privateKeyToPem(keys.privateKey)];
  const root = { certificatePem: issuer.root, keyPem: issuer.key };
  const names = { name: host.slice(0, COMMON_NAME_MAX), hosts: [host] };
  const chain = await issueApiTlsCertificate(root, csr, names, { now, lifetime: INTERNAL_LIFETIME }, random);
  const parsed = readSitePem(Buffer.from(chain + key));
  assert(!('fault' in parsed), 'the cluster can read its own certificate');
  return toIssuedCertificate(parsed, { key, issuer_id: issuer.id, profile: '' });
}
