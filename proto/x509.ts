/**
 * The only module that uses @peculiar/x509. It does what node:crypto cannot: create certificates and
 * certificate requests. The library needs Reflect's metadata functions (its README, "Reflect Polyfill
 * Required") before it is loaded.
 */
import 'reflect-metadata';
import { createPrivateKey, createPublicKey, webcrypto } from 'node:crypto';
import {
  PemConverter,
  Pkcs10CertificateRequestGenerator,
  SubjectAlternativeNameExtension,
  X509Certificate,
} from '@peculiar/x509';
import { getErrorMessage, swarmError } from '../lib/errors.js';

export {
  AuthorityKeyIdentifierExtension,
  BasicConstraintsExtension,
  ExtendedKeyUsage,
  ExtendedKeyUsageExtension,
  KeyUsageFlags,
  KeyUsagesExtension,
  Name,
  Pkcs10CertificateRequest,
  SubjectAlternativeNameExtension,
  SubjectKeyIdentifierExtension,
  X509Certificate,
  X509CertificateGenerator,
} from '@peculiar/x509';

/** Algorithm of every key of a cluster: ECDSA on P-256, as in swarmkit. */
export const KEY_ALGORITHM = { name: 'ECDSA', namedCurve: 'P-256' } as const;
export const SIGNATURE_ALGORITHM = { name: 'ECDSA', hash: 'SHA-256' } as const;

export type WebCryptoKeyPair = webcrypto.CryptoKeyPair;

export function generateKeys(): Promise<WebCryptoKeyPair> {
  return webcrypto.subtle.generateKey(KEY_ALGORITHM, true, ['sign', 'verify']);
}

/** Returns the key in PKCS #8. */
export async function privateKeyToPem(key: webcrypto.CryptoKey): Promise<string> {
  return `${PemConverter.encode(await webcrypto.subtle.exportKey('pkcs8', key), 'PRIVATE KEY')}\n`;
}

/** A key that signs certificates. */
export interface CertificateSigningKey {
  key: webcrypto.CryptoKey;
  algorithm: { name: string; hash: string };
}

const CURVES: Readonly<Record<string, { namedCurve: string; hash: string }>> = {
  prime256v1: { namedCurve: 'P-256', hash: 'SHA-256' },
  secp384r1: { namedCurve: 'P-384', hash: 'SHA-384' },
  secp521r1: { namedCurve: 'P-521', hash: 'SHA-512' },
};
const RSA_BITS_MIN = 2048;

/** Reads the key of a root, which users may provide: ECDSA on a NIST curve, or RSA. Throws ROOT_INVALID. */
export async function importSigningKey(pem: string): Promise<CertificateSigningKey> {
  const { type, details, der } = readKey(pem);
  const curve = CURVES[details?.namedCurve ?? ''];
  if (type === 'ec' && curve) {
    const { namedCurve, hash } = curve;
    const key = await webcrypto.subtle.importKey('pkcs8', der, { name: 'ECDSA', namedCurve }, false, ['sign']);
    return { key, algorithm: { name: 'ECDSA', hash } };
  }
  if (type === 'rsa' && (details?.modulusLength ?? 0) >= RSA_BITS_MIN) {
    const algorithm = { name: 'RSASSA-PKCS1-v1_5', hash: 'SHA-256' };
    return { key: await webcrypto.subtle.importKey('pkcs8', der, algorithm, false, ['sign']), algorithm };
  }
  throw swarmError('ROOT_INVALID', {
    detail: `its key must be on the curve P-256, P-384 or P-521, or of RSA with ${RSA_BITS_MIN} bits or more`,
  });
}

function readKey(pem: string) {
  try {
    const key = createPrivateKey(pem);
    const der = key.export({ type: 'pkcs8', format: 'der' });
    return { type: key.asymmetricKeyType, details: key.asymmetricKeyDetails, der };
  } catch (error) {
    throw swarmError('ROOT_INVALID', { detail: `its key cannot be read: ${getErrorMessage(error)}` }, { cause: error });
  }
}

/** Returns a request (PKCS #10) for another certificate with the name and key of `certificatePem`. */
export async function createReissueCsr(certificatePem: string, keyPem: string): Promise<string> {
  const { subjectName: name, publicKey } = new X509Certificate(certificatePem);
  const { key, algorithm } = await importSigningKey(keyPem);
  const keys = { privateKey: key, publicKey: await publicKey.export() };
  const request = await Pkcs10CertificateRequestGenerator.create({ name, keys, signingAlgorithm: algorithm });
  return `${request.toString('pem')}\n`;
}

/**
 * Returns a request (PKCS #10) for a certificate of this key. It contains no name, since the cluster assigns the node
 * id.
 */
export async function createNodeCsr(keys: WebCryptoKeyPair): Promise<string> {
  const request = await Pkcs10CertificateRequestGenerator.create({ keys, signingAlgorithm: SIGNATURE_ALGORITHM });
  return `${request.toString('pem')}\n`;
}

/** Returns a request (PKCS #10, in DER) for the certificate of a website. */
export async function createHostCsr(host: string, keyPem: string): Promise<Uint8Array> {
  const { key: privateKey, algorithm: signingAlgorithm } = await importSigningKey(keyPem);
  const spki = createPublicKey(keyPem).export({ type: 'spki', format: 'der' });
  const publicKey = await webcrypto.subtle.importKey('spki', spki, KEY_ALGORITHM, true, ['verify']);
  const extensions = [new SubjectAlternativeNameExtension([{ type: 'dns', value: host }], true)];
  const keys = { privateKey, publicKey };
  return new Uint8Array(
    (await Pkcs10CertificateRequestGenerator.create({ keys, signingAlgorithm, extensions })).rawData,
  );
}
