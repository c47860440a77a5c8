/**
 * Reads a website's TLS certificates and key from PEM, in the forms in which certificate authorities and tools hand
 * them out.
 */
import { createPrivateKey, X509Certificate, type KeyObject } from 'node:crypto';
import { formatRfc3339, type Millis } from '../../lib/clock.js';
import { formatShortList } from '../../lib/short-list.js';
import { isWildcard } from './hosts.js';

export interface SitePem {
  /** The chain, beginning with the site's own certificate, and then the key. Nothing else is included. */
  pem: string;
  chain: string;
  leaf: X509Certificate;
  notBefore: Millis;
  notAfter: Millis;
}

/**
 * Why the PEM cannot be used. 'other_key' means that the key belongs to none of the certificates, and 'other_host' that
 * the certificate is for another host name.
 */
export interface PemFault {
  fault:
    | 'not_pem'
    | 'damaged'
    | 'no_certificate'
    | 'no_key'
    | 'several_keys'
    | 'encrypted_key'
    | 'weak_key'
    | 'other_key'
    | 'other_host'
    | 'expired'
    | 'not_yet_valid';
  /** A clause for users, such as "it has no private key: …". It never quotes the key. */
  reason: string;
}

const PEM_BLOCK_PATTERN = /-----BEGIN ([A-Z0-9 ]+)-----((?:(?!-----)[^])*)-----END \1-----/g;
/** OpenSSL refuses to serve with a shorter key. */
const RSA_BITS_MIN = 2048;
const CURVES = ['prime256v1', 'secp384r1', 'secp521r1'];

/** Cached, since parsing takes a millisecond, and the data of a stored secret never changes. */
const parseCache = new WeakMap<Uint8Array, SitePem | PemFault>();

/** Accepts certificates and one key in any order, with any line ends and with other text between them. */
export function readSitePem(data: Uint8Array): SitePem | PemFault {
  const result = parseCache.get(data) ?? parseSitePem(data);
  parseCache.set(data, result);
  return result;
}

/**
 * Like `readSitePem`, and also checks that browsers would accept the certificate for the host now, if they trust its
 * authority.
 */
export function validateSitePem(data: Uint8Array, host: string, now: Millis): SitePem | PemFault {
  const site = readSitePem(data);
  if ('fault' in site) return site;
  if (!certificateCoversHost(site.leaf, host))
    return { fault: 'other_host', reason: `its certificate is not for ${host}: ${describeSubjectAltNames(site.leaf)}` };
  if (now >= site.notAfter)
    return { fault: 'expired', reason: `its certificate expired at ${formatRfc3339(site.notAfter)}` };
  if (now < site.notBefore)
    return { fault: 'not_yet_valid', reason: `its certificate is not valid before ${formatRfc3339(site.notBefore)}` };
  return site;
}

/** Like browsers, ignores the common name. */
export function certificateCoversHost(certificate: X509Certificate, host: string): boolean {
  if (isWildcard(host)) return listSubjectAltNames(certificate).includes(host);
  return certificate.checkHost(host, { subject: 'never', partialWildcards: false }) !== undefined;
}

function listSubjectAltNames({ subjectAltName = '' }: X509Certificate): string[] {
  const names = subjectAltName.matchAll(/(?:^|, )(?:DNS|IP Address):([\w*.:-]+)(?=, |$)/g);
  return Array.from(names, ([, name = '']) => name.toLowerCase());
}

function describeSubjectAltNames(certificate: X509Certificate): string {
  const names = listSubjectAltNames(certificate);
  return names.length > 0
    ? `it is for ${formatShortList(names)}`
    : 'it has no subject alternative name, which browsers need';
}

function parseSitePem(data: Uint8Array): SitePem | PemFault {
  // PEM blocks are ASCII, so they read the same in any encoding, once the zeros of UTF-16 are dropped.
  const text = Buffer.from(data).toString('latin1').replaceAll('\0', '');
  const blocks = Array.from(text.matchAll(PEM_BLOCK_PATTERN), ([, label = '', body = '']) => ({ label, body }));
  const beginCount = text.split('-----BEGIN ').length - 1;
  if (beginCount === 0)
    return { fault: 'not_pem', reason: 'it is not in the format PEM: convert a .pfx, .p12 or .der file with openssl' };
  if (beginCount > blocks.length) return { fault: 'damaged', reason: 'a BEGIN line has no matching END line' };
  const certificates = blocks.filter(({ label }) => label === 'CERTIFICATE');
  const [key, otherKey] = blocks.filter(({ label }) => label.endsWith('PRIVATE KEY'));
  const combineAdvice =
    'put the certificate, its chain and its key into one file, as by "cat fullchain.pem privkey.pem > site.pem"';
  if (certificates.length === 0) return { fault: 'no_certificate', reason: `it has no certificate: ${combineAdvice}` };
  if (!key) return { fault: 'no_key', reason: `it has no private key: ${combineAdvice}` };
  if (otherKey) return { fault: 'several_keys', reason: 'it has several private keys: keep that of the certificate' };
  if (key.label.startsWith('ENCRYPTED') || key.body.includes('Proc-Type:'))
    return { fault: 'encrypted_key', reason: 'its key has a password: remove that with "openssl pkey"' };
  try {
    return buildSitePem(
      certificates.map((block) => new X509Certificate(normalizePemBlock(block))),
      createPrivateKey(normalizePemBlock(key)),
    );
  } catch {
    return { fault: 'damaged', reason: 'a certificate or the key is damaged' };
  }
}

const normalizePemBlock = ({ label, body }: { label: string; body: string }): string =>
  `-----BEGIN ${label}-----\n${body.replace(/\s/g, '').replace(/.{1,64}/g, '$&\n')}-----END ${label}-----\n`;

function buildSitePem(certificates: readonly X509Certificate[], key: KeyObject): SitePem | PemFault {
  if (!isStrongKey(key)) {
    const reason = `its key must be of RSA with ${RSA_BITS_MIN} bits or more, or on the curve P-256, P-384 or P-521`;
    return { fault: 'weak_key', reason };
  }
  const matchingKey = certificates.filter((certificate) => certificate.checkPrivateKey(key));
  const [leaf] = matchingKey.toSorted((a, b) => Date.parse(b.validTo) - Date.parse(a.validTo));
  if (!leaf) return { fault: 'other_key', reason: 'its key belongs to none of its certificates' };
  const others = certificates.filter((certificate) => !matchingKey.includes(certificate));
  const chain = [leaf, ...buildIssuerChain(leaf, others)].map((certificate) => certificate.toString()).join('');
  const pem = chain + key.export({ type: 'pkcs8', format: 'pem' }).toString();
  return { pem, chain, leaf, notBefore: Date.parse(leaf.validFrom), notAfter: Date.parse(leaf.validTo) };
}

function isStrongKey({ asymmetricKeyType: type, asymmetricKeyDetails: details }: KeyObject): boolean {
  if (type === 'rsa') return (details?.modulusLength ?? 0) >= RSA_BITS_MIN;
  return type === 'ec' && CURVES.includes(details?.namedCurve ?? '');
}

/** Returns the certificates that lead from `certificate` towards a root, in that order. */
function buildIssuerChain(certificate: X509Certificate, others: readonly X509Certificate[]): X509Certificate[] {
  const signer = others.find((other) => certificate.checkIssued(other));
  if (!signer) return [];
  const remaining = others.filter(({ fingerprint256 }) => fingerprint256 !== signer.fingerprint256);
  return [signer, ...buildIssuerChain(signer, remaining)];
}
