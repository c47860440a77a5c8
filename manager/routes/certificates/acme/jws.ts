/** The signatures of ACME's requests (RFC 8555, sections 6.2 and 7.3.4). Keys of accounts are on the curve P-256. */
import { createHash, createHmac, createPublicKey, sign } from 'node:crypto';

interface Jws {
  protected: string;
  payload: string;
  signature: string;
}

const encode = (value: object): string => Buffer.from(JSON.stringify(value)).toString('base64url');

/** The members are in the order that a thumbprint needs. */
export function publicJwk(keyPem: string): object {
  const { crv, kty, x, y } = createPublicKey(keyPem).export({ format: 'jwk' });
  return { crv, kty, x, y };
}

/** RFC 7638 */
export const thumbprintOf = (keyPem: string): string =>
  createHash('sha256')
    .update(JSON.stringify(publicJwk(keyPem)))
    .digest('base64url');

function jws(header: object, content: object | undefined, signatureOf: (data: Buffer) => Buffer): Jws {
  const [head, payload] = [encode(header), content ? encode(content) : ''];
  return { protected: head, payload, signature: signatureOf(Buffer.from(`${head}.${payload}`)).toString('base64url') };
}

/** A request without content is a POST-as-GET, which only reads. */
export const signedByAccount = (key: string, header: object, content: object | undefined): Jws =>
  jws({ alg: 'ES256', ...header }, content, (data) => sign('sha256', data, { key, dsaEncoding: 'ieee-p1363' }));

/** Proves that the owner of an account with the authority's operator has authorized this key. */
export const externalBinding = (keyPem: string, url: string, { id, key }: { id: string; key: string }): Jws =>
  jws({ alg: 'HS256', kid: id, url }, publicJwk(keyPem), (data) =>
    createHmac('sha256', Buffer.from(key, 'base64url')).update(data).digest(),
  );
