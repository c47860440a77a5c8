import type { ControlClient } from '../../proto/gen/swarm/v1/Control.js';
import { Control } from '../../proto/load.js';
import type { Identity } from '../../proto/rpc/identity.js';
import type { Dialer } from '../../proto/rpc/transport.js';

interface Connection {
  addr: string;
  identity: Identity;
  client: ControlClient;
  /** The number of calls in progress. */
  calls: number;
}

/**
 * A shared connection for the calls that a follower forwards to the leader, since a TLS handshake costs more than most
 * calls.
 */
export class LeaderLink {
  readonly #dialer: Pick<Dialer, 'connect' | 'identity'>;
  #open: Connection | undefined;

  constructor(dialer: Pick<Dialer, 'connect' | 'identity'>) {
    this.#dialer = dialer;
  }

  /** Reconnects if the address or this node's certificate has changed, and after any error. */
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

  /** The connection is closed once its calls in progress have ended. */
  hangUp(): void {
    if (this.#open?.calls === 0) this.#open.client.close();
    this.#open = undefined;
  }
}
