import { X509Certificate } from 'node:crypto';
import type { TLSSocket } from 'node:tls';

/**
 * Returns the certificate that the other side has presented, or undefined if there is none that can be read. Use it in
 * place of `getPeerX509Certificate`, which in Node.js 20 never frees the next certificate of the chain: 5 kB for each
 * connection.
 */
export function peerCertificate(socket: TLSSocket): X509Certificate | undefined {
  try {
    return new X509Certificate(socket.getPeerCertificate().raw);
  } catch {
    return undefined;
  }
}
