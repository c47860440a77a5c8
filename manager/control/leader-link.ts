import type { ControlClient } from '../../proto/gen/swarm/v1/Control.js';
import { Control } from '../../proto/load.js';
import type { Identity } from '../../proto/rpc/identity.js';
import type { Dialer } from '../../proto/rpc/transport.js';

interface Connection {
  addr: string;
  identity: Identity;
  client: ControlClient;
  /** Calls in progress. */
  calls: number;
}

/** One connection for the calls that a follower passes on to the leader, since a handshake costs more than most. */
export class LeaderLink {
  readonly #dialer: Pick<Dialer, 'connect' | 'identity'>;
  #open: Connection | undefined;

  constructor(dialer: Pick<Dialer, 'connect' | 'identity'>) {
    this.#dialer = dialer;
  }

  /** Connects again for another address, with a new certificate, and after any error. */
  async call<Answer>(addr: string, ask: (leader: ControlClient) => Promise<Answer>): Promise<Answer> {
    const identity = this.#dialer.identity.current;
    if (this.#open?.addr !== addr || this.#open.identity !== identity) this.hangUp();
    const open = (this.#open ??= { addr, identity, client: this.#dialer.connect(Control, addr), calls: 0 });
    open.calls++;
    try {
      return await ask(open.client);
    } catch (error) {
      if (this.#open === open) this.#open = undefined;
      throw error;
    } finally {
      if (--open.calls === 0 && this.#open !== open) open.client.close();
    }
  }

  /** The connection closes when its calls have ended. */
  hangUp(): void {
    if (this.#open?.calls === 0) this.#open.client.close();
    this.#open = undefined;
  }
}
