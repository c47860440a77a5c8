import type { ControlClient } from '../../proto/gen/swarm/v1/Control.js';
import { Control } from '../../proto/load.js';
import type { Identity } from '../../proto/rpc/identity.js';
import type { ManagerDialer } from '../../proto/rpc/transport.js';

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
  readonly #dialer: Pick<ManagerDialer, 'connect' | 'identity'>;
  #connection: Connection | undefined;

  constructor(dialer: Pick<ManagerDialer, 'connect' | 'identity'>) {
    this.#dialer = dialer;
  }

  /** Reconnects if the address or this node's certificate has changed, and after any error. */
  async call<Result>(addr: string, send: (leader: ControlClient) => Promise<Result>): Promise<Result> {
    const identity = this.#dialer.identity.current;
    if (this.#connection?.addr !== addr || this.#connection.identity !== identity) this.disconnect();
    const connection = (this.#connection ??= { addr, identity, client: this.#dialer.connect(Control, addr), calls: 0 });
    connection.calls++;
    try {
      return await send(connection.client);
    } catch (error) {
      if (this.#connection === connection) this.#connection = undefined;
      throw error;
    } finally {
      if (--connection.calls === 0 && this.#connection !== connection) connection.client.close();
    }
  }

  /** The connection is closed once its calls in progress have ended. */
  disconnect(): void {
    if (this.#connection?.calls === 0) this.#connection.client.close();
    this.#connection = undefined;
  }
}
