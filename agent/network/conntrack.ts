/**
 * Deletes entries from the kernel's connection tracking (conntrack). Their packets would otherwise never reach the new
 * rules, because NAT is decided only for a connection's first packet.
 * - UDP flows are deleted if they lead somewhere else than a new flow would (stale-flows.ts). A change of the networks
 *   counts as applied only after that.
 * - TCP and SCTP connections are deleted if they lead to a container that has exited. That happens in the background.
 *
 * A flow's `responder` is the address from which its replies come, which is the backend after NAT.
 */
import { getErrorMessage, swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { Log } from '../../lib/log.js';
import { runIfInstalled, type CommandRunner } from './commands.js';
import { DedupedWarning } from './deduped-warning.js';
import type { HostDevice } from './readback.js';
import type { DirtyRecords, NetworkRecordIndex } from './records.js';
import { StaleFlowDetector, type ConntrackFlow } from './stale-flows.js';

export interface TrackedFlow extends ConntrackFlow {
  /** The address and port to which replies go. They differ from the source if a rule has translated it. */
  replyTo: string;
  replyToPort: string;
}

/**
 * Parses the output of `conntrack -L -p PROTOCOL`. Each line has the addresses of the request, then those of the reply.
 * `isOver` marks a TCP connection that is already closed.
 */
function parseFlows(listing: string): TrackedFlow[] {
  return listing.split('\n').flatMap((line) => {
    const findValues = (name: string): string[] =>
      [...line.matchAll(new RegExp(`\\b${name}=(\\S+)`, 'g'))].map(([, value = '']) => value);
    const [source, responder] = findValues('src');
    const [destination, replyTo = ''] = findValues('dst');
    const [sourcePort, responderPort] = findValues('sport');
    const [destinationPort, replyToPort = ''] = findValues('dport');
    if (!source || !responder || !destination || !sourcePort || !destinationPort || !responderPort) return [];
    const isOver = /^tcp .* (TIME_WAIT|CLOSE) src=/.test(line);
    return [
      { source, destination, sourcePort, destinationPort, responder, responderPort, replyTo, replyToPort, isOver },
    ];
  });
}

/** Returns the TCP connections from and to these addresses that neither end has closed. */
export async function listEstablishedFlows(
  commands: CommandRunner,
  addresses: ReadonlySet<string>,
): Promise<TrackedFlow[]> {
  const families = new Set([...addresses].map((address) => (address.includes(':') ? 'ipv6' : 'ipv4')));
  const listCommand = ['conntrack', '-L', '-p', 'tcp', '--state', 'ESTABLISHED', '-f'];
  const listings = await Promise.all([...families].map((family) => runIfInstalled(commands, [...listCommand, family])));
  // A busy node has many other connections, and parsing them all would block the event loop.
  const isRelevant = (line: string): boolean => {
    const [, source = '', responder = ''] = /src=(\S+) .*? src=(\S+)/.exec(line) ?? [];
    return addresses.has(source) || addresses.has(responder);
  };
  return listings.flatMap((listing = '') => listing.split('\n').filter(isRelevant).flatMap(parseFlows));
}

/**
 * Deletes the UDP flows that changes of the managers' network records have made stale. Flows that could not be deleted
 * stay pending for the next call of `deleteStale`.
 */
export class StaleFlowCleaner {
  readonly #commands: CommandRunner;
  readonly #records: NetworkRecordIndex;
  #detector: StaleFlowDetector;

  constructor(commands: CommandRunner, records: NetworkRecordIndex) {
    this.#commands = commands;
    this.#records = records;
    this.#detector = new StaleFlowDetector(records);
  }

  recordChanges(dirty: DirtyRecords): void {
    this.#detector.recordChanges(dirty);
  }
  /**
   * Marks the flows to all virtual IPs and published ports as possibly stale, so that the next `deleteStale` checks
   * them. Call it when the kernel may have lacked some of our rules for a while, since flows that began in that time
   * have bypassed them.
   */
  markAllSuspect(): void {
    this.#detector.markAllSuspect();
  }
  /**
   * Deletes the stale flows. `areEntriesCurrent` says that the kernel's load balancing rules are up to date, so that no
   * new stale flows can appear. Throws COMMAND_FAILED, and LIMIT_REACHED if there were too many flows for one pass.
   */
  async deleteStale(
    devices: readonly HostDevice[],
    { areEntriesCurrent }: { areEntriesCurrent: boolean },
  ): Promise<void> {
    if (this.#detector.isEmpty) return;
    const isStale = this.#detector.createStaleCheck(devices);
    let undeletedCount = 0;
    for (const listOptions of this.#detector.mayBeIpv6 ? BOTH_FAMILIES : [[]])
      undeletedCount += await deleteFlows(this.#commands, 'udp', listOptions, isStale);
    if (undeletedCount > 0) {
      const what = 'the number of stale UDP flows that are deleted at once';
      throw swarmError('LIMIT_REACHED', { what, limit: limits.network_forgotten_max });
    }
    if (areEntriesCurrent) this.#detector = new StaleFlowDetector(this.#records);
  }
}

/**
 * Deletes the stale flows among those that `conntrack -L` lists with `listOptions`. Calls `isStale` again before each
 * deletion. Returns how many were left because of the limit. If `conntrack` is not installed, all flows stay until they
 * expire; `warnIfConntrackMissing` has logged that.
 */
async function deleteFlows(
  commands: CommandRunner,
  protocol: string,
  listOptions: readonly string[],
  isStale: (flow: ConntrackFlow) => boolean,
): Promise<number> {
  const listing = await runIfInstalled(commands, ['conntrack', '-L', '-p', protocol, ...listOptions]);
  const flowsByFilter = new Map<string, ConntrackFlow>();
  for (const flow of parseFlows(listing ?? ''))
    if (isStale(flow)) flowsByFilter.set(buildDeleteOptions(protocol, flow).join(' '), flow);
  for (const flow of [...flowsByFilter.values()].slice(0, limits.network_forgotten_max)) {
    // Fails if the flow has just ended, which does no harm.
    if (isStale(flow)) await commands.run(['conntrack', '-D', '-p', protocol, ...buildDeleteOptions(protocol, flow)]);
  }
  return Math.max(0, flowsByFilter.size - limits.network_forgotten_max);
}

/**
 * Returns the options that select the flows which one `conntrack -D` deletes.
 * - Each command reads all connections of the kernel, and network changes wait for the deletion of UDP flows. So for
 *   UDP the options omit the client, and one command deletes the equally stale flows of all clients.
 * - The responder is always included, because a client may have reconnected to another backend meanwhile.
 */
function buildDeleteOptions(protocol: string, flow: ConntrackFlow): string[] {
  const { source, destination, sourcePort, destinationPort, responder } = flow;
  const destinationOptions = ['-d', destination, '--dport', destinationPort, '--reply-src', responder];
  return protocol === 'udp' ? destinationOptions : ['-s', source, '--sport', sourcePort, ...destinationOptions];
}

/** conntrack up to 1.4.6 lists only IPv4 connections by default. */
const BOTH_FAMILIES: readonly string[][] = [[], ['-f', 'ipv6']];
const getFamilyOptions = (addresses: ReadonlySet<string>): readonly string[][] =>
  [...addresses].some((address) => address.includes(':')) ? BOTH_FAMILIES : [[]];

/** From this number of addresses on, listing all connections is cheaper than one list for each address. */
const LIST_ALL_THRESHOLD = 4;

/**
 * Deletes the conntrack entries of connections to addresses whose containers have exited, in the background, one pass
 * at a time. The kernel keeps some of these entries for minutes, in the state that they had at the exit. A client that
 * reuses its source port would match the old entry, and be sent to an address without a container.
 *
 * After the deletion, a peer that still sends something gets a reset, from our rules or from the backend that receives
 * the packet. If the deletion fails, the entries expire by themselves.
 */
export class GoneConnectionCleaner {
  readonly #commands: CommandRunner;
  readonly #log: Log;
  readonly #warning: DedupedWarning;
  /** Whether no new container has taken the address since its container exited. */
  readonly #isAddressUnused: (address: string) => boolean;
  #pending = new Set<string>();
  #running: Promise<void> | undefined;
  #stopped = false;

  constructor(options: { commands: CommandRunner; log: Log; isEnded: (address: string) => boolean }) {
    this.#commands = options.commands;
    this.#log = options.log;
    this.#warning = new DedupedWarning(options.log, 'cannot end connections to stopped containers');
    this.#isAddressUnused = options.isEnded;
  }

  enqueue(addresses: Iterable<string>): void {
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
      const goneAddresses = new Set([...this.#pending].filter((address) => this.#isAddressUnused(address)));
      this.#pending = new Set();
      for (const protocol of ['tcp', 'sctp']) {
        try {
          await this.#deleteConnections(protocol, goneAddresses);
          this.#warning.update('');
        } catch (error) {
          this.#warning.update(getErrorMessage(error));
        }
      }
    }
    this.#running = undefined;
  }
  async #deleteConnections(protocol: string, goneAddresses: ReadonlySet<string>): Promise<void> {
    const shouldDelete = ({ responder, isOver }: ConntrackFlow): boolean =>
      !isOver && goneAddresses.has(responder) && !this.#stopped && this.#isAddressUnused(responder);
    const listings =
      goneAddresses.size < LIST_ALL_THRESHOLD
        ? [...goneAddresses].map((address) => ['--reply-src', address])
        : getFamilyOptions(goneAddresses);
    let undeletedCount = 0;
    for (const listOptions of listings) {
      if (!this.#stopped) undeletedCount += await deleteFlows(this.#commands, protocol, listOptions, shouldDelete);
    }
    if (undeletedCount > 0)
      this.#log.warn({ left: undeletedCount, protocol }, 'too many connections to stopped containers: some stay open');
  }
}
