/** Finds the IPv4 subnets that this host uses outside the swarm, so that managers keep overlay networks out of them. */
import { pause, type Clock, type Millis } from '../../lib/clock.js';
import { SwarmError } from '../../lib/errors.js';
import { addressPart, containsAddress, formatBlock, isWithin, subnetOf, type Block } from '../../lib/ip.js';
import { limits } from '../../lib/limits.js';
import type { Log } from '../../lib/log.js';
import { SingleFlight } from '../../lib/single-flight.js';
import { rulesOut } from '../../model/network/host-subnets.js';
import type { HostSubnet } from '../../proto/gen/swarm/v1/HostSubnet.js';
import { output, type Commands } from './commands.js';
import { Complaint } from './complaint.js';
import { isOwnDevice } from '../../host/network/names-of-devices.js';
import { isDefaultRoute, type RouteAnswer } from './plan-devices.js';
import { answerOf } from './readback.js';

/** VPNs such as Tailscale keep their routes in a table of their own. */
const ROUTES = ['ip', '-4', '-json', 'route', 'show', 'table', 'all'];
const PRIVATE = ['10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16']; // RFC 1918
const CONNECTIONS = ['ss', '-H', '-n', '-t', 'state', 'established', PRIVATE.map((each) => `dst ${each}`).join(' or ')];

const PERIOD: Millis = 60_000;
/** A VPN adds its routes one by one. */
const AFTER_NOTICE: Millis = 500;

type Found = HostSubnet & { block: Block };

/**
 * Parses the output of LIST_ROUTES. Private and large subnets come first, since the end of a long list is not reported.
 */
function routesIn(json: string): Found[] {
  const routes = answerOf('ip route', json, [], (answer: (RouteAnswer & { type?: string; protocol?: string })[]) =>
    answer.flatMap(({ dst, dev: device = '', type = 'unicast', protocol }): Found[] => {
      const block = subnetOf(dst);
      const isOwn = isOwnDevice(device);
      const counts = type === 'unicast' || (type === 'local' && !isOwn);
      if (!block || !counts || device === 'lo' || isDefaultRoute(dst)) return [];
      const kind = protocol === 'kernel' ? 'connected' : 'routed';
      return [{ subnet: formatBlock(block), device, kind: isOwn ? 'overlay' : kind, block }];
    }),
  );
  const lans = routes.filter(({ kind, block }) => kind === 'connected' && block.prefix < 32);
  const isInLan = ({ block }: Found): boolean => block.prefix === 32 && lans.some((lan) => isWithin(block, lan.block));
  const rank = ({ subnet, block }: Found): number => block.prefix + (isPrivate(addressPart(subnet)) ? 0 : 32);
  const unique = new Map(routes.map((route) => [`${route.kind} ${route.subnet} ${route.device}`, route]));
  return [...unique.values()].filter((route) => !isInLan(route)).sort((a, b) => rank(a) - rank(b));
}

const isPrivate = (address: string): boolean => PRIVATE.some((range) => containsAddress(range, address));

/** Returns the /24 around each peer behind the default route, from lines such as "0 0 10.1.0.2:22 10.0.4.50:40312". */
function contactsIn(text: string, routes: readonly Found[]): string[] {
  const peers = new Set(text.match(/\d+\.\d+\.\d+\.\d+(?=\]?:\d+ *$)/gm));
  return [...peers].flatMap((address) => {
    const peer = subnetOf(address);
    return !peer || routes.some(({ block }) => isWithin(peer, block)) ? [] : address.replace(/\d+$/, '0/24');
  });
}

export interface HostSubnetsOptions {
  commands: Commands;
  clock: Clock;
  log: Log;
  onChange?: (() => void) | undefined;
}

export class HostSubnets {
  readonly #options: HostSubnetsOptions;
  readonly #looks = new SingleFlight(() => this.#look());
  readonly #complaint: Complaint;
  /**
   * The subnets of hosts with which this host has had a connection. They are never dropped, because an administrator or
   * a backup server connects only now and then.
   */
  readonly #contacts = new Set<string>();
  #known: readonly HostSubnet[] | undefined;
  #noticed = new AbortController();

  constructor(options: HostSubnetsOptions) {
    this.#options = options;
    this.#complaint = new Complaint(
      options.log,
      'cannot list the subnets of this host: networks may overlap with them',
    );
  }

  get known(): readonly HostSubnet[] {
    return this.#known ?? [];
  }
  look(): Promise<void> {
    return this.#looks.ask();
  }
  /** Call it when a route has changed. */
  noticed(): void {
    this.#noticed.abort();
  }
  /** Refreshes the subnets after route changes and periodically, until `signal` is aborted. */
  async watch(signal: AbortSignal): Promise<void> {
    const { clock } = this.#options;
    signal.addEventListener('abort', () => this.noticed());
    while (!signal.aborted) {
      await pause(clock, PERIOD, this.#noticed.signal);
      await pause(clock, AFTER_NOTICE, signal);
      this.#noticed = new AbortController();
      if (!signal.aborted) await this.look();
    }
  }

  async #look(): Promise<void> {
    const before = this.#known;
    try {
      this.#known = await this.#read();
      this.#complaint.about('');
    } catch (error) {
      if (!(error instanceof SwarmError)) throw error;
      this.#known ??= [];
      this.#complaint.about(error.message);
    }
    if (before && JSON.stringify(before) !== JSON.stringify(this.#known)) this.#options.onChange?.();
  }

  async #read(): Promise<HostSubnet[]> {
    const { commands } = this.#options;
    const [json, connections] = await Promise.all([output(commands, ROUTES), commands.run(CONNECTIONS)]);
    const all = routesIn(json);
    for (const subnet of contactsIn(connections.stdout, all))
      if (this.#contacts.size < limits.node_contacts_max) this.#contacts.add(subnet);
    const routes = all.filter(({ kind }) => kind !== 'overlay');
    const overlays = all.filter(({ kind, block }) => kind === 'overlay' && routes.some((own) => rulesOut(own, block)));
    const contacts = Array.from(this.#contacts, (subnet): HostSubnet => ({ subnet, device: '', kind: 'contacted' }));
    return [...overlays, ...routes, ...contacts]
      .slice(0, limits.node_subnets_max)
      .map(({ subnet, device, kind }) => ({ subnet, device, kind }));
  }
}
