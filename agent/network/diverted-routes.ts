/**
 * Finds policy routing rules that lead the subnets of overlay networks away from their bridges, as a VPN with a default
 * route in its own table does. Such a rule may be a deliberate kill switch, so it is reported, and not overridden.
 */
import { isIP } from 'node:net';
import { formatIpAddress, countBlockAddresses, parseSubnet, type IpFamily } from '../../lib/ip.js';
import type { KnownNodeFault } from '../../model/node/faults.js';
import type { NodeNetwork } from '../../proto/gen/swarm/v1/NodeNetwork.js';
import { runForOutput, type CommandRunner } from './commands.js';
import { safeLine } from '../../host/network/safe-line.js';
import { isOwnDevice } from '../../host/network/device-names.js';
import { parseToolOutput } from './readback.js';

/** A route as `ip -json route get` prints it. */
interface ChosenRoute {
  dst: string;
  dev?: string;
  /** Undefined: the main table. */
  table?: string;
  /** Undefined: unicast. */
  type?: string;
}
interface PolicyRule {
  priority: number;
  table?: string;
}

/**
 * Returns the faults (problems of this host that the managers raise an alert for), at most one for each IP version. The
 * bridges of `networks` must exist. Throws COMMAND_FAILED.
 */
export async function findDivertedRoutes(
  commands: CommandRunner,
  networks: readonly NodeNetwork[],
): Promise<KnownNodeFault[]> {
  const subnets = networks.flatMap(({ ipam }) => ipam.flatMap(({ subnet }) => parseSubnet(subnet) ?? []));
  if (subnets.length === 0) return [];
  // The kernel is asked for its route to one address of each subnet. The last usable address is chosen, since it is the
  // least likely to be this host's own.
  const sampleAddresses = subnets.map((block) =>
    formatIpAddress({ family: block.family, value: block.base + countBlockAddresses(block) - 2n }),
  );
  const input = sampleAddresses.map((address) => safeLine`route get ${address}` + '\n').join('');
  const { stdout } = await commands.run(['ip', '-json', '-force', '-batch', '-'], input);
  const diverted = stdout
    .split('\n')
    .flatMap((json) => parseToolOutput('ip route get', json, [], (routes: ChosenRoute[]) => routes.filter(isDiverted)));
  const faults: KnownNodeFault[] = [];
  for (const family of [4, 6] as const) {
    const route = diverted.find(({ dst }) => isIP(dst) === family);
    if (route) faults.push(await describeDivertedRoute(commands, route, family));
  }
  return faults;
}

/**
 * Whether another table than the main one sends the packets to a device that swarmd did not create. A conflicting route
 * in the main table is an overlap of subnets, which a separate check reports.
 */
const isDiverted = ({ dev = '', table = 'main', type = 'unicast' }: ChosenRoute): boolean =>
  type === 'unicast' && table !== 'main' && !isOwnDevice(dev);

async function describeDivertedRoute(
  commands: CommandRunner,
  { dev = '', table = '' }: ChosenRoute,
  family: IpFamily,
): Promise<KnownNodeFault> {
  const json = await runForOutput(commands, ['ip', `-${family}`, '-json', 'rule', 'show']);
  const findPriority = (rules: PolicyRule[]): number => rules.find((rule) => rule.table === table)?.priority ?? 1;
  const priority = parseToolOutput('ip rule', json, [], findPriority);
  // Like wg-quick's rule, it lets all routes of the main table win, except for the default route.
  const fixCommand = `ip -${family} rule add pref ${Math.max(0, priority - 1)} lookup main suppress_prefixlength 0`;
  return {
    code: 'route_diverted',
    text: `the IPv${family} rule "${priority}: lookup ${table}" sends packets for tasks to ${dev}`,
    detail: '',
    advice: `Run "${fixCommand}" on that host, also at each boot, or remove the route from table ${table}`,
  };
}
