/** Finds a "successor": a worker that has restored the swarm, and is the only manager now. */
import { parseTime, type Millis } from '../../lib/clock.js';
import { SwarmError } from '../../lib/errors.js';
import { NodeCa } from '../load.js';
import { unary } from './client.js';
import type { ManagerDialer } from './transport.js';

/** A manager that has accepted the connection may be busy with its recovery. */
const ANSWER_TIMEOUT: Millis = 20_000;

/**
 * Returns the address of the latest successor, if it has taken over after `recoveredAt`. That
 * comparison keeps a successor from giving way to the manager that it has replaced. Rejects only if `signal` aborts.
 */
export async function findSuccessor(
  dialer: ManagerDialer,
  addrs: readonly string[],
  recoveredAt: string,
  signal: AbortSignal,
): Promise<string | undefined> {
  const times = await Promise.all(addrs.map((addr) => fetchSuccessionTime(dialer, addr, signal)));
  signal.throwIfAborted();
  const latest = Math.max(...times);
  return latest > toTime(recoveredAt) ? addrs[times.indexOf(latest)] : undefined;
}

const toTime = (recoveredAt: string): Millis => (recoveredAt === '' ? 0 : parseTime(recoveredAt));

/** Returns 0 if no successor in this swarm answers. */
async function fetchSuccessionTime(dialer: ManagerDialer, addr: string, signal: AbortSignal): Promise<Millis> {
  if ((await dialer.probeHost(addr)) !== 'open') return 0;
  const client = dialer.connect(NodeCa, addr);
  try {
    const { succeeded_at } = await unary(client, 'GetRootCaCertificate', {}, { timeoutMs: ANSWER_TIMEOUT, signal });
    return toTime(succeeded_at);
  } catch (error) {
    if (error instanceof SwarmError) return 0;
    throw error;
  } finally {
    client.close();
  }
}
