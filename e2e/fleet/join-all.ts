import { setTimeout as sleep } from 'node:timers/promises';
import { SystemClock, type Millis } from '../../lib/clock.js';
import { withNodeCa } from '../../node/identity/join.js';
import { requestIdentity, type CsrSender } from '../../node/identity/request.js';
import { unary } from '../../proto/rpc/client.js';
import type { Identity } from '../../proto/rpc/identity.js';

/** Those of all processes together must stay below `limits.strangers_max`. */
const CONNECTIONS = 8;
/** Managers close a stranger's connection after 30 s. A request that is cut off would leave a node behind. */
const CONNECTION_USED: Millis = 15_000;
const ATTEMPTS = 10;
const BETWEEN_ATTEMPTS: Millis = 1000;
const clock = new SystemClock();

/**
 * Gets identities for `count` new workers from the manager at `addr`. They share a few connections, since the two
 * handshakes of a real join cost more than the certificate.
 */
export async function joinAll(
  addr: string,
  token: string,
  count: number,
  onJoined: (index: number, identity: Identity) => void,
): Promise<void> {
  const root = await repeated(() =>
    withNodeCa({ addr, trust: 'nobody' }, (client) => unary(client, 'GetRootCaCertificate', {})),
  );
  const rootPem = root.certificate.toString('utf8');
  let next = 0;
  const overOneConnection = (): Promise<void> =>
    withNodeCa({ addr, rootPem }, async (client) => {
      const request = { token, availability: 'active' } as const;
      const send: CsrSender = (csr) => repeated(() => unary(client, 'IssueNodeCertificate', { ...request, csr }));
      for (const end = clock.monotonic() + CONNECTION_USED; next < count && clock.monotonic() < end;) {
        const index = next++;
        onJoined(index, await requestIdentity(send, { rootPem }, clock));
      }
    });
  const lane = async (): Promise<void> => {
    while (next < count) await overOneConnection();
  };
  await Promise.all(Array.from({ length: CONNECTIONS }, lane));
}

async function repeated<T>(call: () => Promise<T>, attempt = 1): Promise<T> {
  try {
    return await call();
  } catch (error) {
    if (attempt === ATTEMPTS) throw error;
    await sleep(BETWEEN_ATTEMPTS);
    return repeated(call, attempt + 1);
  }
}
