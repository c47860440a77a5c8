/**
 * The port of `swarm ui`. To listen there is not enough: the kernel leads a published port to its service, whoever
 * listens. So the command connects to itself.
 */
import { once } from 'node:events';
import { connect, type AddressInfo, type Server, type Socket } from 'node:net';
import type { Cancel, Clock } from '../../../lib/clock.js';
import { messageOf, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';

export const ADDRESS = '127.0.0.1';
const TAKEN = 'its connections do not arrive here. A service or a container may publish it';

/** Listens on the first of `ports` that is free and leads here, and returns it. Throws PAGE_PORT_REFUSED. */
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

/** Notices a service that takes the port later. */
export class PortWatch {
  /** Rejects with PAGE_PORT_REFUSED. */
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

  /** Checks the port, and calls `use` if it still leads here. */
  ifOwn(use: () => void): void {
    void this.#check().then((isOwn) => isOwn && !this.#isClosed && use());
  }

  close(): void {
    this.#isClosed = true;
    this.#cancel();
  }
}

/** Sends nothing, since another program may get it. */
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
    // It waits in two halves, since a process that was stopped runs its timers before it accepts connections.
    const half = limits.page_probe_ms / 2;
    let cancel = clock.after(half, () => (cancel = clock.after(half, () => end(false))));
    server.prependListener('connection', arrived);
    probe.on('error', () => undefined); // it closes next
    probe.once('close', () => end(false));
    probe.resume().end();
  });
}
