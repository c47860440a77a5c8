/** Reads a site's certificates and key from PEM, in the forms in which authorities and tools hand them out. */
import { createPrivateKey, X509Certificate, type KeyObject } from 'node:crypto';
import { rfc3339, type Millis } from '../../lib/clock.js';
import { decodeText } from '../../lib/decode-text.js';
import { someOf } from '../../lib/some-of.js';
import { isWildcard } from './hosts.js';

export interface SitePem {
  /** The chain, beginning with the site's own certificate, and then the key. Nothing else is included. */
  pem: string;
  chain: string;
  leaf: X509Certificate;
  notBefore: Millis;
  notAfter: Millis;
}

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
  why: string;
}

const BLOCK = /-----BEGIN ([A-Z0-9 ]+)-----((?:(?!-----)[^])*)-----END \1-----/g;
/** OpenSSL refuses to serve with a shorter key. */
const RSA_BITS_MIN = 2048;
const CURVES = ['prime256v1', 'secp384r1', 'secp521r1'];

/** Cached, since parsing takes a millisecond, and the data of a stored secret never changes. */
const known = new WeakMap<Uint8Array, SitePem | PemFault>();

/** Accepts certificates and one key in any order, with any line ends and with other text between them. */
export function readSitePem(data: Uint8Array): SitePem | PemFault {
  const result = known.get(data) ?? read(data);
  known.set(data, result);
  return result;
}

/**
 * Like `readSitePem`, and also checks that browsers would accept the certificate for the host now, if they trust its
 * authority.
 */
export function checkSitePem(data: Uint8Array, host: string, now: Millis): SitePem | PemFault {
  const site = readSitePem(data);
  if ('fault' in site) return site;
  if (!covers(site.leaf, host))
    return { fault: 'other_host', why: `its certificate is not for ${host}: ${namesText(site.leaf)}` };
  if (now >= site.notAfter) return { fault: 'expired', why: `its certificate expired at ${rfc3339(site.notAfter)}` };
  if (now < site.notBefore)
    return { fault: 'not_yet_valid', why: `its certificate is not valid before ${rfc3339(site.notBefore)}` };
  return site;
}

/** Like browsers, ignores the common name. */
export function covers(certificate: X509Certificate, host: string): boolean {
  if (isWildcard(host)) return namesOf(certificate).includes(host);
  return certificate.checkHost(host, { subject: 'never', partialWildcards: false }) !== undefined;
}

function namesOf({ subjectAltName = '' }: X509Certificate): string[] {
  const names = subjectAltName.matchAll(/(?:^|, )(?:DNS|IP Address):([\w*.:-]+)(?=, |$)/g);
  return Array.from(names, ([, name = '']) => name.toLowerCase());
}

function namesText(certificate: X509Certificate): string {
  const names = namesOf(certificate);
  return names.length > 0 ? `it is for ${someOf(names)}` : 'it has no subject alternative name, which browsers need';
}

function read(data: Uint8Array): SitePem | PemFault {
  const decoded = decodeText(data);
  // Only comments may be in another encoding. Concatenated files may have a byte-order mark in the middle.
  const text = 'text' in decoded ? decoded.text : Buffer.from(data).toString('latin1');
  const blocks = Array.from(text.matchAll(BLOCK), ([, label = '', body = '']) => ({ label, body }));
  const begun = text.split('-----BEGIN ').length - 1;
  if (begun === 0)
    return { fault: 'not_pem', why: 'it is not in the format PEM: convert a .pfx, .p12 or .der file with openssl' };
  if (begun > blocks.length) return { fault: 'damaged', why: 'a BEGIN line has no matching END line' };
  const certificates = blocks.filter(({ label }) => label === 'CERTIFICATE');
  const [key, otherKey] = blocks.filter(({ label }) => label.endsWith('PRIVATE KEY'));
  const both =
    'put the certificate, its chain and its key into one file, as by "cat fullchain.pem privkey.pem > site.pem"';
  if (certificates.length === 0) return { fault: 'no_certificate', why: `it has no certificate: ${both}` };
  if (!key) return { fault: 'no_key', why: `it has no private key: ${both}` };
  if (otherKey) return { fault: 'several_keys', why: 'it has several private keys: keep that of the certificate' };
  if (key.label.startsWith('ENCRYPTED') || key.body.includes('Proc-Type:'))
    return { fault: 'encrypted_key', why: 'its key has a password: remove that with "openssl pkey"' };
  try {
    return assemble(
      certificates.map((block) => new X509Certificate(clean(block))),
      createPrivateKey(clean(key)),
    );
  } catch {
    return { fault: 'damaged', why: 'a certificate or the key is damaged' };
  }
}

const clean = ({ label, body }: { label: string; body: string }): string =>
  `-----BEGIN ${label}-----\n${body.replace(/\s/g, '').replace(/.{1,64}/g, '$&\n')}-----END ${label}-----\n`;

function assemble(certificates: readonly X509Certificate[], key: KeyObject): SitePem | PemFault {
  if (!isStrong(key)) {
    const why = `its key must be of RSA with ${RSA_BITS_MIN} bits or more, or on the curve P-256, P-384 or P-521`;
    return { fault: 'weak_key', why };
  }
  const own = certificates.filter((certificate) => certificate.checkPrivateKey(key));
  const [leaf] = own.toSorted((a, b) => Date.parse(b.validTo) - Date.parse(a.validTo));
  if (!leaf) return { fault: 'other_key', why: 'its key belongs to none of its certificates' };
  const others = certificates.filter((certificate) => !own.includes(certificate));
  const chain = [leaf, ...signersOf(leaf, others)].map((certificate) => certificate.toString()).join('');
  const pem = chain + key.export({ type: 'pkcs8', format: 'pem' }).toString();
  return { pem, chain, leaf, notBefore: Date.parse(leaf.validFrom), notAfter: Date.parse(leaf.validTo) };
}

function isStrong({ asymmetricKeyType: type, asymmetricKeyDetails: details }: KeyObject): boolean {
  if (type === 'rsa') return (details?.modulusLength ?? 0) >= RSA_BITS_MIN;
  return type === 'ec' && CURVES.includes(details?.namedCurve ?? '');
}

/** Returns the certificates that lead from `certificate` towards a root, in that order. */
function signersOf(certificate: X509Certificate, others: readonly X509Certificate[]): X509Certificate[] {
  const signer = others.find((other) => certificate.checkIssued(other));
  if (!signer) return [];
  const rest = others.filter(({ fingerprint256 }) => fingerprint256 !== signer.fingerprint256);
  return [signer, ...signersOf(signer, rest)];
}
