import { X509Certificate } from 'node:crypto';
import type { DetailedPeerCertificate, TLSSocket } from 'node:tls';

/**
 * Returns the certificate that the other side has presented, and then its issuer if that is known. Returns [] if there
 * is no readable certificate. Use it in place of `getPeerX509Certificate`, which in Node.js 20 leaks the issuer: 5 kB
 * for each connection.
 */
export function getPeerChain(socket: TLSSocket): X509Certificate[] {
  try {
    const leaf = socket.getPeerCertificate(true);
    const issuer = leaf.issuerCertificate as DetailedPeerCertificate | undefined;
    return (issuer ? [leaf, issuer] : [leaf]).map(({ raw }) => new X509Certificate(raw));
  } catch {
    return [];
  }
}
