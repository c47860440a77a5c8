/** Finds out whether a host is up, without any help from a process there: its kernel accepts or refuses a connection. */
import { createConnection } from 'node:net';
import { runAtEndOfTurn, type Clock, type Millis } from '../../lib/clock.js';
import { parseAddr } from './address.js';

/**
 * `open` and `closed`: the host has responded, with or without a listener on the port. `silent`: the host is off or cut
 * off, or a firewall drops the probe. `unknown`: this host could not send the probe.
 */
export type HostProbeResult = 'open' | 'closed' | 'silent' | 'unknown';

const TIMEOUT: Millis = 1_000;
const RESULTS_BY_ERROR: Partial<Record<string, HostProbeResult>> = {
  ECONNREFUSED: 'closed',
  EHOSTUNREACH: 'silent',
  ENETUNREACH: 'silent',
};

/** `addr`: host:port. */
export function probeHost(addr: string, clock: Clock): Promise<HostProbeResult> {
  return new Promise((resolve) => {
    const socket = createConnection(parseAddr(addr));
    const settle = (result: HostProbeResult): void => {
      cancelTimeout();
      socket.destroy();
      resolve(result);
    };
    // A busy process runs its timers before it reads pending I/O. So the timeout waits for the end of this turn of the
    // event loop, in case the response has already arrived.
    const cancelTimeout = clock.after(TIMEOUT, () => runAtEndOfTurn(() => settle('silent')));
    socket.once('connect', () => settle('open'));
    socket.on('error', ({ code = '' }: NodeJS.ErrnoException) => settle(RESULTS_BY_ERROR[code] ?? 'unknown'));
  });
}
