/**
 * Validates the cluster's settings for the reverse proxy and for ACME. `eab_id` and `eab_key` are ACME's external
 * account binding. The key is a secret, so no error message contains it.
 */
import { X509Certificate } from 'node:crypto';
import { swarmError } from '../../../lib/errors.js';
import { parseBlock } from '../../../lib/ip.js';
import { limits } from '../../../lib/limits.js';
import type { AcmeSettings } from '../../../proto/gen/swarm/v1/AcmeSettings.js';
import type { ProxySettings } from '../../../proto/gen/swarm/v1/ProxySettings.js';
import { splitCertificates } from '../../../proto/rpc/roots.js';
import type { ClusterSpec } from '../../../proto/types.js';
import { checkImage } from './image.js';
import { checkCount, fieldError, specError } from './errors.js';

type RouteSettings = Pick<ClusterSpec, 'proxy' | 'acme'>;

export function checkRouteSettings({ proxy, acme }: RouteSettings): void {
  if (proxy) checkProxy(proxy);
  if (acme) checkAcme(acme);
}

/**
 * Returns the settings after an update. Omitted settings keep their stored value, since Docker's clients never send
 * them. An omitted `eab_key` is kept too, since no client can read it to send it back. Settings without any value
 * become null, so that clients which do not know them can update the cluster again. Throws if an external account has
 * only an id or only a key.
 */
export function mergeRouteSettings(requested: RouteSettings, stored: RouteSettings): RouteSettings {
  const [proxy, mergedAcme] = [requested.proxy ?? stored.proxy, requested.acme ?? stored.acme];
  const storedKey = stored.acme && stored.acme.eab_id === mergedAcme?.eab_id ? stored.acme.eab_key : '';
  const acme = mergedAcme && { ...mergedAcme, eab_key: mergedAcme.eab_key || storedKey };
  if (acme && (acme.eab_id === '') !== (acme.eab_key === ''))
    throw specError('an external account has an id and a key: give --acme-eab-id together with --acme-eab-key');
  return {
    proxy: proxy && (proxy.image !== '' || proxy.trusted_networks.length > 0) ? proxy : null,
    acme: acme && Object.values(acme).some(Boolean) ? acme : null,
  };
}

function checkProxy({ image, trusted_networks: networks }: ProxySettings): void {
  if (image !== '') checkImage(image);
  checkCount('trusted networks', networks, limits.trusted_networks_max);
  for (const network of networks)
    if (!/^[\da-f.:]+\/\d+$/.test(network) || !parseBlock(network))
      throw fieldError('proxy-trusted', network, 'a network such as 10.1.0.0/16');
}

const PRINTABLE_TOKEN = /^[!-~]{0,255}$/;

function checkAcme({ directory, ca_certificate, email, profile, eab_id, eab_key }: AcmeSettings): void {
  if (directory !== '' && !isHttpsUrlWithoutLogin(directory))
    throw specError('invalid acme-directory: give a URL that begins with https://, without a user or a password');
  if (ca_certificate !== '') checkCaCertificates(ca_certificate);
  if (email !== '' && !(PRINTABLE_TOKEN.test(email) && /^[^@,:?]+@[^@,?]+\.[^@,?]+$/.test(email)))
    throw fieldError('acme-email', email, 'one address, such as admin@example.com');
  if (!PRINTABLE_TOKEN.test(profile))
    throw fieldError('acme-profile', profile, 'the name of a profile, such as tlsserver');
  if (!PRINTABLE_TOKEN.test(eab_id)) throw fieldError('acme-eab-id', eab_id, 'the id that the authority has given you');
  if (!/^[\w+/-]{0,1024}={0,2}$/.test(eab_key))
    throw specError('invalid acme-eab-key: give only the key in base64url, as the authority has given it to you');
}

function isHttpsUrlWithoutLogin(text: string): boolean {
  if (!/^[!-~]{1,2000}$/.test(text) || !URL.canParse(text)) return false;
  const { protocol, username, password } = new URL(text);
  return protocol === 'https:' && username + password === '';
}

function checkCaCertificates(pem: string): void {
  if (pem.length > limits.root_bytes_max)
    throw swarmError('LIMIT_REACHED', { what: 'the size of acme-ca', limit: limits.root_bytes_max });
  // Refuse a private key, since all users of the swarm can read this setting.
  if (pem.includes('PRIVATE KEY')) throw specError('invalid acme-ca: it has a private key. Give only certificates');
  const certificates = splitCertificates(pem);
  if (certificates.length === 0 || !certificates.every(isCertificate))
    throw specError('invalid acme-ca: give certificates as PEM, each beginning with "-----BEGIN CERTIFICATE-----"');
}

function isCertificate(pem: string): boolean {
  try {
    return new X509Certificate(pem).raw.length > 0;
  } catch {
    return false;
  }
}
