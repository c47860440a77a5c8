/**
 * Makes sure that `swarm ui` really receives the connections to its port. Listening is not enough: the kernel redirects
 * a published port to its service, no matter who listens there. So the command tests the port by connecting to itself.
 */
import { once } from 'node:events';
import { connect, type AddressInfo, type Server, type Socket } from 'node:net';
import type { Cancel, Clock } from '../../../lib/clock.js';
import { messageOf, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';

export const ADDRESS = '127.0.0.1';
const TAKEN = 'its connections do not arrive here. A service or a container may publish it';

/**
 * Listens on the first port that is free and whose connections reach `server`, and returns that port. Throws
 * PAGE_PORT_REFUSED.
 */
export async function listen(
  server: Server,
  [wanted = 0, ...others]: readonly number[],
  clock: Clock,
): Promise<number> {
  try {
    await once(server.listen(wanted, ADDRESS), 'listening');
    const { port } = server.address() as AddressInfo;
    if (await leadsTo(server, port, clock)) return port;
    server.close();
    throw new Error(TAKEN);
  } catch (error) {
    if (others.length > 0) return listen(server, others, clock);
    throw swarmError('PAGE_PORT_REFUSED', { port: wanted, detail: messageOf(error) }, { cause: error });
  }
}

/** Probes the port periodically, to detect a service that publishes it later. */
export class PortWatch {
  /** Rejects with PAGE_PORT_REFUSED when connections no longer reach the server. */
  readonly lost: Promise<never>;
  readonly #check: () => Promise<boolean>;
  #cancel: Cancel = () => undefined;
  #isClosed = false;

  constructor(server: Server, port: number, clock: Clock) {
    let lose: (error: Error) => void;
    this.lost = new Promise((_, reject) => (lose = reject));
    this.#check = async () => {
      const isOwn = await leadsTo(server, port, clock);
      if (!isOwn) lose(swarmError('PAGE_PORT_REFUSED', { port, detail: TAKEN }));
      return isOwn;
    };
    const later = (): void => void (this.#cancel = clock.after(limits.page_probe_ms, () => this.ifOwn(later)));
    later();
  }

  /** Probes the port, and calls `action` if connections still reach the server. */
  ifOwn(use: () => void): void {
    void this.#check().then((isOwn) => isOwn && !this.#isClosed && use());
  }

  close(): void {
    this.#isClosed = true;
    this.#cancel();
  }
}

/**
 * Whether a connection to the port arrives at `server`. The probe sends no data, since another program may receive it.
 */
function leadsTo(server: Server, port: number, clock: Clock): Promise<boolean> {
  return new Promise((resolve) => {
    const probe = connect(port, ADDRESS);
    const end = (isOwn: boolean): void => {
      cancel();
      server.off('connection', arrived);
      probe.destroy();
      resolve(isOwn);
    };
    const arrived = ({ remotePort }: Socket): void => {
      if (remotePort === probe.localPort) end(true);
    };
    // The timeout has two halves, because a process that was suspended runs its expired timers before it accepts
    // connections.
    const half = limits.page_probe_ms / 2;
    let cancel = clock.after(half, () => (cancel = clock.after(half, () => end(false))));
    server.prependListener('connection', arrived);
    probe.on('error', () => undefined); // 'close' follows
    probe.once('close', () => end(false));
    probe.resume().end();
  });
}
