/** The sources of the TLS certificate for `swarmd --ui`: files that the user provides, or the swarm's own CA. */
import { readFile } from 'node:fs/promises';
import { DAY, isWithinLast, type Clock, type Millis } from '../../lib/clock.js';
import { messageOf, swarmError } from '../../lib/errors.js';
import type { Random } from '../../lib/random.js';
import {
  standInCertificate,
  type KeyPair,
  type PageCertificates,
} from '../../manager/access/roles/page-certificates.js';

const RENEW_EVERY: Millis = 7 * DAY;

/** Calls `use` if there is a new certificate. If that throws, the next call offers it again. Throws PAGE_CERTIFICATE. */
export type Renewal = (names: readonly string[], use: (pair: KeyPair) => void) => Promise<void>;

/**
 * Whoever renews the files may replace one before the other. Such a mismatched pair is rejected, and the old pair
 * stays.
 */
export function certificateFiles(paths: KeyPair): Renewal {
  let used: KeyPair | undefined;
  return async (_, use) => {
    try {
      const pair = { cert: await readFile(paths.cert, 'utf8'), key: await readFile(paths.key, 'utf8') };
      if (pair.cert === used?.cert && pair.key === used.key) return;
      if (pair.cert === '' || pair.key === '') throw new Error('a file is empty'); // TLS would ignore it
      use(pair);
      used = pair;
    } catch (error) {
      const why = `check ${paths.cert} and ${paths.key}: ${messageOf(error)}`;
      throw swarmError('PAGE_CERTIFICATE', { why }, { cause: error });
    }
  };
}

/** A host that has lost its manager keeps its certificate, so that browsers can read why the web UI is unavailable. */
export function swarmCertificate(
  source: () => Pick<PageCertificates, 'issuer' | 'issue'> | undefined,
  surroundings: { clock: Clock; random: Random },
): Renewal {
  let used: { issuer: string | undefined; names: readonly string[]; at: Millis } | undefined;
  return async (names, use) => {
    const certificates = source();
    const [issuer, at, last] = [certificates?.issuer, surroundings.clock.now(), used];
    const isRecent = last !== undefined && isWithinLast(RENEW_EVERY, last.at, at);
    const fits = issuer === last?.issuer && names.every((name) => last?.names.includes(name));
    if (isRecent && (issuer === undefined || fits)) return;
    use(await (certificates && issuer ? certificates.issue(names) : standInCertificate(names, surroundings)));
    used = { issuer, names, at };
  };
}
