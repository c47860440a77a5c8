import { hostname } from 'node:os';
import type { Clock } from '../../lib/clock.js';
import { SwarmError, swarmError } from '../../lib/errors.js';
import { SKEW_MAX, describeClockSkew } from '../../model/node/clock-skew.js';
import { NodeCa } from '../../proto/load.js';
import { connect, unary } from '../../proto/rpc/client.js';
import type { LiveIdentity } from '../../proto/rpc/identity.js';

const TIMEOUT_MS = 3_000;

/**
 * Sends this host's time to a manager, and gets the manager's time. Returns a CLOCK_WRONG error if they differ by more
 * than SKEW_MAX, 'same' if they do not, and 'unknown' without a usable response. `shows` is the identity to present as
 * a client certificate.
 *
 * With a wrong clock the manager's certificate cannot be verified, so the call skips the verification (`trust:
 * 'nobody'`). The result must therefore only be used to explain an error.
 */
export async function compareClocks(
  { addr, shows: clientIdentity }: { addr: string; shows?: LiveIdentity },
  clock: Clock,
  signal?: AbortSignal,
): Promise<SwarmError | 'same' | 'unknown'> {
  const client = connect(NodeCa, { addr, trust: 'nobody', shows: clientIdentity });
  try {
    const options = { timeoutMs: TIMEOUT_MS, ...(signal && { signal }) };
    const { time } = await unary(client, 'CompareClocks', { time: clock.now() }, options);
    if (Number.isNaN(new Date(time).getTime())) return 'unknown';
    if (Math.abs(time - clock.now()) <= SKEW_MAX) return 'same';
    const detail = describeClockSkew({ host: hostname(), time: clock.now() }, { host: `the manager at ${addr}`, time });
    return swarmError('CLOCK_WRONG', { detail });
  } catch (error) {
    if (error instanceof SwarmError) return 'unknown';
    throw error;
  } finally {
    client.close();
  }
}
