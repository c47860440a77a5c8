/**
 * Finds the IPv4 subnets that this host uses outside the swarm, so that managers keep overlay networks out of them. A
 * subnet is `connected` if the host has an address in it, `routed` if the host has a route to it, and `contacted` if
 * the host has had a connection there through its default route. The kind `overlay` is one of our own networks, which
 * is reported only if it conflicts with a route of the host.
 */
import { pause, type Clock, type Millis } from '../../lib/clock.js';
import { SwarmError } from '../../lib/errors.js';
import {
  stripPrefixLength,
  containsAddress,
  formatBlock,
  isBlockWithin,
  parseSubnet,
  type IpBlock,
} from '../../lib/ip.js';
import { limits } from '../../lib/limits.js';
import type { Log } from '../../lib/log.js';
import { SingleFlight } from '../../lib/single-flight.js';
import { conflictsWithOverlay } from '../../model/network/host-subnets.js';
import type { HostSubnet } from '../../proto/gen/swarm/v1/HostSubnet.js';
import { runForOutput, type CommandRunner } from './commands.js';
import { DedupedWarning } from './deduped-warning.js';
import { isOwnDevice } from '../../host/network/device-names.js';
import { isDefaultRoute, type IpRouteJson } from './plan-devices.js';
import { parseToolOutput } from './readback.js';

/** VPNs such as Tailscale keep their routes in a table of their own. */
const LIST_ROUTES = ['ip', '-4', '-json', 'route', 'show', 'table', 'all'];
const PRIVATE_RANGES = ['10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16']; // RFC 1918
const LIST_CONNECTIONS = [
  'ss',
  '-H',
  '-n',
  '-t',
  'state',
  'established',
  PRIVATE_RANGES.map((range) => `dst ${range}`).join(' or '),
];

const POLL_INTERVAL: Millis = 60_000;
/** A VPN adds its routes one by one. */
const DEBOUNCE_DELAY: Millis = 500;

type ParsedSubnet = HostSubnet & { block: IpBlock };

/**
 * Parses the output of LIST_ROUTES. Private and large subnets come first, since the end of a long list is not reported.
 */
function parseRouteSubnets(json: string): ParsedSubnet[] {
  const routes = parseToolOutput(
    'ip route',
    json,
    [],
    (entries: (IpRouteJson & { type?: string; protocol?: string })[]) =>
      entries.flatMap(({ dst, dev: device = '', type = 'unicast', protocol }): ParsedSubnet[] => {
        const block = parseSubnet(dst);
        const isOwn = isOwnDevice(device);
        const isRelevant = type === 'unicast' || (type === 'local' && !isOwn);
        if (!block || !isRelevant || device === 'lo' || isDefaultRoute(dst)) return [];
        const kind = protocol === 'kernel' ? 'connected' : 'routed';
        return [{ subnet: formatBlock(block), device, kind: isOwn ? 'overlay' : kind, block }];
      }),
  );
  const lans = routes.filter(({ kind, block }) => kind === 'connected' && block.prefix < 32);
  const isInLan = ({ block }: ParsedSubnet): boolean =>
    block.prefix === 32 && lans.some((lan) => isBlockWithin(block, lan.block));
  const getRank = ({ subnet, block }: ParsedSubnet): number =>
    block.prefix + (isPrivate(stripPrefixLength(subnet)) ? 0 : 32);
  const unique = new Map(routes.map((route) => [`${route.kind} ${route.subnet} ${route.device}`, route]));
  return [...unique.values()].filter((route) => !isInLan(route)).sort((a, b) => getRank(a) - getRank(b));
}

const isPrivate = (address: string): boolean => PRIVATE_RANGES.some((range) => containsAddress(range, address));

/** Returns the /24 around each peer behind the default route, from lines such as "0 0 10.1.0.2:22 10.0.4.50:40312". */
function parsePeerSubnets(text: string, routes: readonly ParsedSubnet[]): string[] {
  const peers = new Set(text.match(/\d+\.\d+\.\d+\.\d+(?=\]?:\d+ *$)/gm));
  return [...peers].flatMap((address) => {
    const peer = parseSubnet(address);
    return !peer || routes.some(({ block }) => isBlockWithin(peer, block)) ? [] : address.replace(/\d+$/, '0/24');
  });
}

export interface HostSubnetWatcherOptions {
  commands: CommandRunner;
  clock: Clock;
  log: Log;
  onChange: () => void;
}

export class HostSubnetWatcher {
  readonly #options: HostSubnetWatcherOptions;
  readonly #refreshes = new SingleFlight(() => this.#refresh());
  readonly #warning: DedupedWarning;
  /**
   * The subnets of hosts with which this host has had a connection. They are never dropped, because an administrator or
   * a backup server connects only now and then.
   */
  readonly #peerSubnets = new Set<string>();
  #subnets: readonly HostSubnet[] | undefined;
  #wakeUp = new AbortController();

  constructor(options: HostSubnetWatcherOptions) {
    this.#options = options;
    this.#warning = new DedupedWarning(
      options.log,
      'cannot list the subnets of this host: networks may overlap with them',
    );
  }

  get subnets(): readonly HostSubnet[] {
    return this.#subnets ?? [];
  }
  refresh(): Promise<void> {
    return this.#refreshes.request();
  }
  /** Call it when a route has changed. */
  handleRouteChange(): void {
    this.#wakeUp.abort();
  }
  /** Refreshes the subnets after route changes and periodically, until `signal` is aborted. */
  async watch(signal: AbortSignal): Promise<void> {
    const { clock } = this.#options;
    signal.addEventListener('abort', () => this.handleRouteChange());
    while (!signal.aborted) {
      await pause(clock, POLL_INTERVAL, this.#wakeUp.signal);
      await pause(clock, DEBOUNCE_DELAY, signal);
      this.#wakeUp = new AbortController();
      if (!signal.aborted) await this.refresh();
    }
  }

  async #refresh(): Promise<void> {
    const previous = this.#subnets;
    try {
      this.#subnets = await this.#read();
      this.#warning.update('');
    } catch (error) {
      if (!(error instanceof SwarmError)) throw error;
      this.#subnets ??= [];
      this.#warning.update(error.message);
    }
    if (previous && JSON.stringify(previous) !== JSON.stringify(this.#subnets)) this.#options.onChange();
  }

  async #read(): Promise<HostSubnet[]> {
    const { commands } = this.#options;
    const [json, connections] = await Promise.all([
      runForOutput(commands, LIST_ROUTES),
      commands.run(LIST_CONNECTIONS),
    ]);
    const allRoutes = parseRouteSubnets(json);
    for (const subnet of parsePeerSubnets(connections.stdout, allRoutes))
      if (this.#peerSubnets.size < limits.node_contacts_max) this.#peerSubnets.add(subnet);
    const routes = allRoutes.filter(({ kind }) => kind !== 'overlay');
    const overlays = allRoutes.filter(
      ({ kind, block }) => kind === 'overlay' && routes.some((hostRoute) => conflictsWithOverlay(hostRoute, block)),
    );
    const contacts = Array.from(this.#peerSubnets, (subnet): HostSubnet => ({ subnet, device: '', kind: 'contacted' }));
    return [...overlays, ...routes, ...contacts]
      .slice(0, limits.node_subnets_max)
      .map(({ subnet, device, kind }) => ({ subnet, device, kind }));
  }
}
