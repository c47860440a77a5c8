/** Opens and closes the DNS server's sockets, so that it listens at exactly the given addresses, over UDP and TCP. */
import { messageOf } from '../../../lib/errors.js';
import { Mutex } from '../../../lib/mutex.js';
import { connectionsMax } from '../../../lib/open-files.js';
import { EvictingPool } from '../../../proto/rpc/strangers.js';
import type { Transport, TransportOptions } from './transport.js';
import { openTcp } from './tcp.js';
import { openUdp } from './udp.js';

const transports = { UDP: openUdp, TCP: openTcp };

export class Listeners {
  readonly #options: TransportOptions;
  readonly #transports = new Map<string, Transport>();
  readonly #connections = new EvictingPool(connectionsMax('nameConnections'));
  readonly #changes = new Mutex();
  #wanted: ReadonlySet<string> = new Set();

  constructor(options: TransportOptions) {
    this.#options = options;
  }

  /** Resolves with the errors, or "" if there are none. The next call retries the addresses that have failed. */
  listen(gateways: readonly string[]): Promise<string> {
    const wanted = new Set(gateways);
    this.#wanted = wanted;
    return this.#changes.run(() => this.#adjust(wanted));
  }
  /** Whether we listen at this address, or are about to. */
  has(address: string): boolean {
    return this.#wanted.has(address);
  }

  async #adjust(wanted: ReadonlySet<string>): Promise<string> {
    const keys = new Set([...wanted].flatMap((address) => Object.keys(transports).map((name) => `${name} ${address}`)));
    const superfluous = [...this.#transports].filter(([key]) => !keys.has(key));
    for (const [key] of superfluous) this.#transports.delete(key);
    await Promise.all(superfluous.map(([, transport]) => transport.close()));
    const problems: string[] = [];
    for (const address of wanted) {
      for (const [name, open] of Object.entries(transports)) {
        const key = `${name} ${address}`;
        if (this.#transports.has(key)) continue;
        try {
          this.#transports.set(key, await open(address, this.#options, this.#connections));
        } catch (error) {
          problems.push(`${address} port ${this.#options.port} over ${name}: ${reason(error)}`);
        }
      }
    }
    return problems.length === 0 ? '' : `the name server cannot listen at ${problems.join('; ')}`;
  }
}

function reason(error: unknown): string {
  const message = messageOf(error);
  if (/EADDRINUSE/.test(message)) return 'another program has the port';
  if (/EADDRNOTAVAIL/.test(message)) return 'the host does not have the address';
  return message;
}
