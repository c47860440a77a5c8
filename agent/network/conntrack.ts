/**
 * Deletes entries from the kernel's connection tracking (conntrack). Their packets would otherwise never reach the new
 * rules, because NAT is decided only for a connection's first packet.
 * - UDP flows are deleted if they lead somewhere else than a new flow would (stale-flows.ts). A change waits for that.
 * - TCP and SCTP connections are deleted if they lead to a container that has exited. That happens in the background.
 */
import { messageOf, swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { Log } from '../../lib/log.js';
import { outputIfAny, type Commands } from './commands.js';
import { Complaint } from './complaint.js';
import type { Device } from './readback.js';
import type { Dirty, Records } from './records.js';
import { Suspects, type Flow } from './stale-flows.js';

export interface TrackedFlow extends Flow {
  /** The address and port to which replies go. They differ from the source if a rule has translated it. */
  replyTo: string;
  replyToPort: string;
}

/**
 * Parses the output of `conntrack -L -p PROTOCOL`. Each line has the addresses of the request, then those of the reply.
 */
function readFlows(listing: string): TrackedFlow[] {
  return listing.split('\n').flatMap((line) => {
    const all = (name: string): string[] =>
      [...line.matchAll(new RegExp(`\\b${name}=(\\S+)`, 'g'))].map(([, value = '']) => value);
    const [source, responder] = all('src');
    const [destination, replyTo = ''] = all('dst');
    const [sourcePort, responderPort] = all('sport');
    const [destinationPort, replyToPort = ''] = all('dport');
    if (!source || !responder || !destination || !sourcePort || !destinationPort || !responderPort) return [];
    const isOver = /^tcp .* (TIME_WAIT|CLOSE) src=/.test(line);
    return [
      { source, destination, sourcePort, destinationPort, responder, responderPort, replyTo, replyToPort, isOver },
    ];
  });
}

/** Returns the TCP connections from and to these addresses that neither end has closed. */
export async function establishedFlows(commands: Commands, addresses: ReadonlySet<string>): Promise<TrackedFlow[]> {
  const families = new Set([...addresses].map((address) => (address.includes(':') ? 'ipv6' : 'ipv4')));
  const list = ['conntrack', '-L', '-p', 'tcp', '--state', 'ESTABLISHED', '-f'];
  const listings = await Promise.all([...families].map((family) => outputIfAny(commands, [...list, family])));
  // A busy node has many other connections, and parsing them all would block the event loop.
  const isMeant = (line: string): boolean => {
    const [, source = '', responder = ''] = /src=(\S+) .*? src=(\S+)/.exec(line) ?? [];
    return addresses.has(source) || addresses.has(responder);
  };
  return listings.flatMap((listing = '') => listing.split('\n').filter(isMeant).flatMap(readFlows));
}

/**
 * Deletes the UDP flows that changes have made stale. Flows that could not be deleted stay pending for the next call of
 * `deleteStale`.
 */
export class StaleFlows {
  readonly #commands: Commands;
  readonly #records: Records;
  #suspects: Suspects;

  constructor(commands: Commands, records: Records) {
    this.#commands = commands;
    this.#records = records;
    this.#suspects = new Suspects(records);
  }

  note(dirty: Dirty): void {
    this.#suspects.note(dirty);
  }
  /** Call it when the kernel may have lacked rules or entries. Flows that began meanwhile have bypassed them. */
  noteGap(): void {
    this.#suspects.noteAll();
  }
  /**
   * Deletes the stale flows. `areEntriesCurrent` says that the kernel's entries are up to date, so that no new stale
   * flows can appear. Throws COMMAND_FAILED, and LIMIT_REACHED if there were too many flows for one pass.
   */
  async forget(devices: readonly Device[], { isForGood }: { isForGood: boolean }): Promise<void> {
    if (this.#suspects.isEmpty) return;
    const isStale = this.#suspects.judge(devices);
    let left = 0;
    for (const listed of this.#suspects.mayBeIpv6 ? EITHER : [[]])
      left += await forget(this.#commands, 'udp', listed, isStale);
    if (left > 0) {
      const what = 'the number of stale UDP flows that are deleted at once';
      throw swarmError('LIMIT_REACHED', { what, limit: limits.network_forgotten_max });
    }
    if (isForGood) this.#suspects = new Suspects(this.#records);
  }
}

/**
 * Deletes the stale flows among those that `conntrack -L` lists with `listOptions`. Calls `isStale` again before each
 * deletion. Returns how many were left because of the limit. If `conntrack` is not installed, all flows stay until they
 * expire; `warnIfConntrackMissing` has logged that.
 */
async function forget(
  commands: Commands,
  protocol: string,
  listed: readonly string[],
  isStale: (flow: Flow) => boolean,
): Promise<number> {
  const listing = await outputIfAny(commands, ['conntrack', '-L', '-p', protocol, ...listed]);
  const kinds = new Map<string, Flow>();
  for (const flow of readFlows(listing ?? '')) if (isStale(flow)) kinds.set(optionsOf(protocol, flow).join(' '), flow);
  for (const flow of [...kinds.values()].slice(0, limits.network_forgotten_max)) {
    // Fails if the flow has just ended, which does no harm.
    if (isStale(flow)) await commands.run(['conntrack', '-D', '-p', protocol, ...optionsOf(protocol, flow)]);
  }
  return Math.max(0, kinds.size - limits.network_forgotten_max);
}

/**
 * Returns the options that select the flows which one command deletes. Each command reads all connections of the
 * kernel. For UDP, changes wait for that, so one command deletes the flows of all clients, which are equally stale. The
 * responder is included because a client may have reconnected to another backend meanwhile.
 */
function optionsOf(protocol: string, flow: Flow): string[] {
  const { source, destination, sourcePort, destinationPort, responder } = flow;
  const to = ['-d', destination, '--dport', destinationPort, '--reply-src', responder];
  return protocol === 'udp' ? to : ['-s', source, '--sport', sourcePort, ...to];
}

/** conntrack up to 1.4.6 lists only IPv4 connections by default. */
const EITHER: readonly string[][] = [[], ['-f', 'ipv6']];
const allOf = (addresses: ReadonlySet<string>): readonly string[][] =>
  [...addresses].some((address) => address.includes(':')) ? EITHER : [[]];

/** From this number of addresses on, listing all connections is cheaper than one list for each address. */
const MANY = 4;

/**
 * Deletes the connections to addresses whose containers have exited, in the background, one pass at a time. The kernel
 * keeps some of them for minutes, in the state that they had at the exit. A client that reuses its port would be sent
 * to an address without a container. Peers that still send something get a reset, from our rules or from the backend
 * that receives the packet. After a failure, the connections expire by themselves.
 */
export class Forgetting {
  readonly #commands: Commands;
  readonly #log: Log;
  readonly #failure: Complaint;
  /** Whether the address is still unused. */
  readonly #isEnded: (address: string) => boolean;
  #pending = new Set<string>();
  #running: Promise<void> | undefined;
  #stopped = false;

  constructor(options: { commands: Commands; log: Log; isEnded: (address: string) => boolean }) {
    this.#commands = options.commands;
    this.#log = options.log;
    this.#failure = new Complaint(options.log, 'cannot end connections to stopped containers');
    this.#isEnded = options.isEnded;
  }

  note(addresses: Iterable<string>): void {
    for (const address of addresses) this.#pending.add(address);
    if (this.#pending.size > 0) this.#running ??= this.#run();
  }
  /** Resolves when no command is running. The remaining addresses are dropped. */
  async stop(): Promise<void> {
    this.#stopped = true;
    await this.#running;
  }

  async #run(): Promise<void> {
    await Promise.resolve(); // batches the addresses of this event loop turn
    while (this.#pending.size > 0 && !this.#stopped) {
      const ended = new Set([...this.#pending].filter((address) => this.#isEnded(address)));
      this.#pending = new Set();
      for (const protocol of ['tcp', 'sctp']) {
        try {
          await this.#forget(protocol, ended);
          this.#failure.about('');
        } catch (error) {
          this.#failure.about(messageOf(error));
        }
      }
    }
    this.#running = undefined;
  }
  async #forget(protocol: string, ended: ReadonlySet<string>): Promise<void> {
    const isDue = ({ responder, isOver }: Flow): boolean =>
      !isOver && ended.has(responder) && !this.#stopped && this.#isEnded(responder);
    const listings = ended.size < MANY ? [...ended].map((address) => ['--reply-src', address]) : allOf(ended);
    let left = 0;
    for (const listed of listings) {
      if (!this.#stopped) left += await forget(this.#commands, protocol, listed, isDue);
    }
    if (left > 0) this.#log.warn({ left, protocol }, 'too many connections to stopped containers: some stay open');
  }
}
