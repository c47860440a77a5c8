/** Opens and closes the DNS server's sockets, so that it listens at exactly the given addresses, over UDP and TCP. */
import { getErrorMessage } from '../../../lib/errors.js';
import { Mutex } from '../../../lib/mutex.js';
import { getConnectionLimit } from '../../../lib/open-files.js';
import { EvictingPool } from '../../../proto/rpc/anonymous-limits.js';
import type { DnsListener, DnsListenerOptions } from './transport.js';
import { listenTcp } from './tcp.js';
import { listenUdp } from './udp.js';

const TRANSPORTS = { UDP: listenUdp, TCP: listenTcp };

export class DnsListenerSet {
  readonly #options: DnsListenerOptions;
  readonly #listeners = new Map<string, DnsListener>();
  /** Limits the DNS server's TCP connections, at all addresses together. */
  readonly #connections = new EvictingPool(getConnectionLimit('nameConnections'));
  readonly #changes = new Mutex();
  #desired: ReadonlySet<string> = new Set();

  constructor(options: DnsListenerOptions) {
    this.#options = options;
  }

  /**
   * Listens at exactly these addresses, which are the gateways of the overlay networks. Resolves with an error message,
   * or "" on success. The next call retries the addresses that have failed.
   */
  listen(gateways: readonly string[]): Promise<string> {
    const desired = new Set(gateways);
    this.#desired = desired;
    return this.#changes.run(() => this.#reconcile(desired));
  }
  /** Whether we listen at this address, or are about to. */
  has(address: string): boolean {
    return this.#desired.has(address);
  }

  async #reconcile(desired: ReadonlySet<string>): Promise<string> {
    const keys = new Set(
      [...desired].flatMap((address) => Object.keys(TRANSPORTS).map((name) => `${name} ${address}`)),
    );
    const obsolete = [...this.#listeners].filter(([key]) => !keys.has(key));
    for (const [key] of obsolete) this.#listeners.delete(key);
    await Promise.all(obsolete.map(([, transport]) => transport.close()));
    const problems: string[] = [];
    for (const address of desired) {
      for (const [name, open] of Object.entries(TRANSPORTS)) {
        const key = `${name} ${address}`;
        if (this.#listeners.has(key)) continue;
        try {
          this.#listeners.set(key, await open(address, this.#options, this.#connections));
        } catch (error) {
          problems.push(`${address} port ${this.#options.port} over ${name}: ${describeListenError(error)}`);
        }
      }
    }
    return problems.length === 0 ? '' : `the name server cannot listen at ${problems.join('; ')}`;
  }
}

function describeListenError(error: unknown): string {
  const message = getErrorMessage(error);
  if (/EADDRINUSE/.test(message)) return 'another program has the port';
  if (/EADDRNOTAVAIL/.test(message)) return 'the host does not have the address';
  return message;
}
