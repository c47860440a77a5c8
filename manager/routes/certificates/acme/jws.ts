/**
 * Signs requests to an ACME certificate authority as JSON Web Signatures (RFC 8555, sections 6.2 and 7.3.4). The keys
 * of ACME accounts are on the curve P-256.
 */
import { createHash, createHmac, createPublicKey, sign } from 'node:crypto';

interface Jws {
  protected: string;
  payload: string;
  signature: string;
}

const encode = (value: object): string => Buffer.from(JSON.stringify(value)).toString('base64url');

/** Returns the public key as a JSON Web Key. Its members are in the order that a thumbprint needs. */
export function toPublicJwk(keyPem: string): object {
  const { crv, kty, x, y } = createPublicKey(keyPem).export({ format: 'jwk' });
  return { crv, kty, x, y };
}

/** RFC 7638 */
export const computeThumbprint = (keyPem: string): string =>
  createHash('sha256')
    .update(JSON.stringify(toPublicJwk(keyPem)))
    .digest('base64url');

function createJws(header: object, content: object | undefined, signData: (data: Buffer) => Buffer): Jws {
  const [head, payload] = [encode(header), content ? encode(content) : ''];
  return { protected: head, payload, signature: signData(Buffer.from(`${head}.${payload}`)).toString('base64url') };
}

/** A request without content is a POST-as-GET, which only reads. */
export const signWithAccountKey = (key: string, header: object, content: object | undefined): Jws =>
  createJws({ alg: 'ES256', ...header }, content, (data) => sign('sha256', data, { key, dsaEncoding: 'ieee-p1363' }));

/** Proves that the owner of an account with the authority's operator has authorized this key. */
export const createExternalAccountBinding = (
  keyPem: string,
  url: string,
  { id, key }: { id: string; key: string },
): Jws =>
  createJws({ alg: 'HS256', kid: id, url }, toPublicJwk(keyPem), (data) =>
    createHmac('sha256', Buffer.from(key, 'base64url')).update(data).digest(),
  );
