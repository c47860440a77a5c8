/**
 * Decides who gets a published port on this host: whoever has had it first. A program keeps its port until that has been
 * free for a while. The port is then settled, and no later program takes it from the service, not even after a reboot.
 * Only an SSH server does, so that no deploy locks the administrators out.
 */
import { MINUTE, type Clock, type Millis } from '../../lib/clock.js';
import { describeListener, formatListenerPort, isSameSocket, isSshServer } from '../../model/network/listeners.js';
import type { KnownNodeFault } from '../../model/node/faults.js';
import type { PortListener } from '../../proto/gen/swarm/v1/PortListener.js';
import type { PublishedPort } from '../../proto/gen/swarm/v1/PublishedPort.js';
import type { FaultTracker } from '../faults.js';
import type { KernelEntries } from './kernel-entries.js';
import { getListenerEntryKey } from './own-ports.js';

/** A program may be restarting, or may start after swarmd on a host that boots. */
const SETTLE_TIME: Millis = 5 * MINUTE;

export interface HostPortOptions {
  clock: Clock;
  faults: Pick<FaultTracker, 'report'>;
  /** Leaves out the swarm's own tasks and proxy, which may have a port just before it moves to the routing mesh. */
  findListeners: (ports: readonly string[]) => Promise<PortListener[]>;
  /** Keeps the keys of the settled ports over restarts. */
  store: { settledPorts: ReadonlySet<string> };
}

export class HostPortArbiter {
  readonly #options: HostPortOptions;
  /** By the keys of the ports that are not settled. Infinity while a program listens. */
  #freeSince = new Map<string, Millis>();

  constructor(options: HostPortOptions) {
    this.#options = options;
  }

  /** Notes ports that are published while this node is connected. They settle at once if no program has them. */
  noteNewPorts(ports: readonly PublishedPort[]): void {
    for (const { key } of ports) this.#freeSince.getOrInsert(key, -Infinity);
  }

  /** Returns the kernel entries that leave ports to programs. Throws COMMAND_FAILED. */
  async check(published: readonly PublishedPort[], hostAddresses: readonly string[]): Promise<KernelEntries> {
    const { clock, faults, findListeners, store } = this.#options;
    const listeners = await findListeners(published.map(formatListenerPort));
    const now = clock.monotonic();
    const entries: KernelEntries = new Map();
    const conflicts = new Set<string>();
    const settled = new Set<string>();
    for (const port of published) {
      const { key, host_ip, protocol, published_port } = port;
      const wasSettled = store.settledPorts.has(key);
      const owners = listeners.filter(
        (each) => isSameSocket(each, port, hostAddresses) && (!wasSettled || isSshServer(each)),
      );
      for (const owner of owners) {
        entries.set(getListenerEntryKey(owner.address || host_ip, protocol, published_port), '');
        if (!wasSettled) conflicts.add(describeListener(owner));
      }
      const freeSince = owners.length > 0 ? Infinity : Math.min(this.#freeSince.get(key) ?? now, now);
      this.#freeSince.set(key, freeSince);
      if (wasSettled || now - freeSince >= SETTLE_TIME) settled.add(key);
    }
    // A port that has arrived during this check keeps its note.
    const isPending = ([key, since]: [string, Millis]): boolean =>
      !settled.has(key) && (since === -Infinity || published.some((port) => port.key === key));
    this.#freeSince = new Map(this.#freeSince.entries().filter(isPending));
    store.settledPorts = settled;
    faults.report('host ports', Array.from(conflicts, createConflictFault));
    return entries;
  }
}

const createConflictFault = (conflict: string): KnownNodeFault => ({
  code: 'network_failed',
  text: `${conflict}, so the service that publishes it does not get its connections there`,
  detail: '',
  advice: 'Stop that program or move it, or publish another port',
});
