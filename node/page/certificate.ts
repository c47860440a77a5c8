/**
 * The sources of the TLS certificate for the web UI (`swarmd --ui`, "PAGE" in error codes): files that the user
 * provides, or the swarm's own CA.
 */
import { readFile } from 'node:fs/promises';
import { DAY, isWithinLast, type Clock, type Millis } from '../../lib/clock.js';
import { getErrorMessage, swarmError } from '../../lib/errors.js';
import type { Random } from '../../lib/random.js';
import {
  createPlaceholderCertificate,
  type WebUiKeyPair,
  type WebUiCertificateIssuer,
} from '../../manager/access/roles/web-ui-certificates.js';

const RENEW_EVERY: Millis = 7 * DAY;

/**
 * Calls `use` if there is a new certificate for the host names. If `use` throws, the next call offers the certificate
 * again. Throws PAGE_CERTIFICATE.
 */
export type CertificateRefresher = (hostNames: readonly string[], use: (pair: WebUiKeyPair) => void) => Promise<void>;

/**
 * Reads the certificate and key from the user's files. Whoever renews the files may replace one before the other. Such
 * a mismatched pair is rejected, and the old pair stays.
 */
export function createFileRefresher(paths: WebUiKeyPair): CertificateRefresher {
  let current: WebUiKeyPair | undefined;
  return async (_, use) => {
    try {
      const pair = { cert: await readFile(paths.cert, 'utf8'), key: await readFile(paths.key, 'utf8') };
      if (pair.cert === current?.cert && pair.key === current.key) return;
      if (pair.cert === '' || pair.key === '') throw new Error('a file is empty'); // TLS would ignore it
      use(pair);
      current = pair;
    } catch (error) {
      const why = `check ${paths.cert} and ${paths.key}: ${getErrorMessage(error)}`;
      throw swarmError('PAGE_CERTIFICATE', { why }, { cause: error });
    }
  };
}

/**
 * Gets the certificate from the swarm's CA, through this host's manager, and uses a placeholder certificate until that
 * is possible. If the host loses its manager (`issuer` is then undefined), it keeps its certificate, so that browsers
 * can still connect and show why the web UI is unavailable.
 */
export function createSwarmCaRefresher(
  getIssuer: () => Pick<WebUiCertificateIssuer, 'issuer' | 'issue'> | undefined,
  dependencies: { clock: Clock; random: Random },
): CertificateRefresher {
  let current: { issuer: string | undefined; names: readonly string[]; at: Millis } | undefined;
  return async (hostNames, use) => {
    const authority = getIssuer();
    const [issuer, now, last] = [authority?.issuer, dependencies.clock.now(), current];
    const isRecent = last !== undefined && isWithinLast(RENEW_EVERY, last.at, now);
    const isStillSuitable = issuer === last?.issuer && hostNames.every((name) => last?.names.includes(name));
    if (isRecent && (issuer === undefined || isStillSuitable)) return;
    use(
      await (authority && issuer ? authority.issue(hostNames) : createPlaceholderCertificate(hostNames, dependencies)),
    );
    current = { issuer, names: hostNames, at: now };
  };
}
