/**
 * Backdates root certificates for use as TLS trust anchors.
 *
 * A root is trusted for its name and key, and RFC 5280 (6.1.1) gives its dates no meaning. OpenSSL checks them anyway,
 * so a root that was created while a clock was ahead would lock every node out. It cannot be reissued, since join
 * tokens contain its digest. But a local copy can be edited: OpenSSL does not verify the signature of a trust anchor.
 */
import { X509Certificate } from 'node:crypto';
import { parseTime, formatRfc3339 } from '../../lib/clock.js';
import { splitCertificates } from './roots.js';

/** The tags of UTCTime and GeneralizedTime in DER, with their lengths. */
const DER_TIME_TYPES = [
  [0x17, 13],
  [0x18, 15],
] as const;

/** Returns copies of the roots for the option `ca` of TLS. They are valid from 1970, and expire with the originals. */
export const toTrustAnchors = (rootPem: string): string[] => splitCertificates(rootPem).map(backdateRoot);

function backdateRoot(pem: string): string {
  const root = new X509Certificate(pem);
  const der = Buffer.from(root.raw);
  for (const [tag, length] of DER_TIME_TYPES) {
    const encodeTime = (time: number): Buffer => {
      const digits = `${formatRfc3339(time).replace(/\D/g, '').slice(0, 14)}Z`;
      return Buffer.from([tag, length, ...Buffer.from(digits.slice(-length))]);
    };
    const offset = der.indexOf(encodeTime(parseTime(root.validFrom)));
    if (offset < 0) continue;
    encodeTime(0).copy(der, offset);
    return new X509Certificate(der).toString();
  }
  return pem;
}
