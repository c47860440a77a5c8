/**
 * Makes sure that `swarm ui`, which serves the web UI on localhost, really receives the connections to its port.
 * Listening is not enough: the kernel redirects a published port to its service, no matter who listens there. So the
 * command tests the port by connecting to itself. ("Page" in error codes and limits means the web UI.)
 */
import { once } from 'node:events';
import { connect, type AddressInfo, type Server, type Socket } from 'node:net';
import type { Cancel, Clock } from '../../../lib/clock.js';
import { getErrorMessage, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';

export const LOOPBACK_ADDRESS = '127.0.0.1';
const PORT_TAKEN_DETAIL = 'its connections do not arrive here. A service or a container may publish it';

/**
 * Listens on the first port that is free and whose connections reach `server`, and returns that port. Throws
 * PAGE_PORT_REFUSED.
 */
export async function listenOnVerifiedPort(
  server: Server,
  [preferred = 0, ...others]: readonly number[],
  clock: Clock,
): Promise<number> {
  try {
    await once(server.listen(preferred, LOOPBACK_ADDRESS), 'listening');
    const { port } = server.address() as AddressInfo;
    if (await reachesServer(server, port, clock)) return port;
    server.close();
    throw new Error(PORT_TAKEN_DETAIL);
  } catch (error) {
    if (others.length > 0) return listenOnVerifiedPort(server, others, clock);
    throw swarmError('PAGE_PORT_REFUSED', { port: preferred, detail: getErrorMessage(error) }, { cause: error });
  }
}

/** Probes the port periodically, to detect a service that publishes it later. */
export class PortOwnershipMonitor {
  /** Rejects with PAGE_PORT_REFUSED when connections no longer reach the server. */
  readonly lost: Promise<never>;
  readonly #check: () => Promise<boolean>;
  #cancel: Cancel = () => undefined;
  #isClosed = false;

  constructor(server: Server, port: number, clock: Clock) {
    let rejectLost: (error: Error) => void;
    this.lost = new Promise((_, reject) => (rejectLost = reject));
    this.#check = async () => {
      const isOwn = await reachesServer(server, port, clock);
      if (!isOwn) rejectLost(swarmError('PAGE_PORT_REFUSED', { port, detail: PORT_TAKEN_DETAIL }));
      return isOwn;
    };
    const scheduleCheck = (): void =>
      void (this.#cancel = clock.after(limits.page_probe_ms, () => this.runIfOwned(scheduleCheck)));
    scheduleCheck();
  }

  /** Probes the port, and calls `action` if connections still reach the server. */
  runIfOwned(action: () => void): void {
    void this.#check().then((isOwn) => isOwn && !this.#isClosed && action());
  }

  close(): void {
    this.#isClosed = true;
    this.#cancel();
  }
}

/**
 * Whether a connection to the port arrives at `server`. The probe sends no data, since another program may receive it.
 */
function reachesServer(server: Server, port: number, clock: Clock): Promise<boolean> {
  return new Promise((resolve) => {
    const probe = connect(port, LOOPBACK_ADDRESS);
    const finish = (isOwn: boolean): void => {
      cancel();
      server.off('connection', onConnection);
      probe.destroy();
      resolve(isOwn);
    };
    const onConnection = ({ remotePort }: Socket): void => {
      if (remotePort === probe.localPort) finish(true);
    };
    // The timeout is two timers in a row. If this process was suspended, it runs an expired timer before it accepts the
    // waiting connection, and a single timer would report a false failure.
    const half = limits.page_probe_ms / 2;
    let cancel = clock.after(half, () => (cancel = clock.after(half, () => finish(false))));
    server.prependListener('connection', onConnection);
    probe.on('error', () => undefined); // 'close' follows
    probe.once('close', () => finish(false));
    probe.resume().end();
  });
}
