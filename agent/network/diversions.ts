/**
 * Finds policy routing rules that lead the subnets of overlay networks away from their bridges, as a VPN with a default
 * route in its own table does. Such a rule may be a deliberate kill switch, so it is reported, and not overridden.
 */
import { isIP } from 'node:net';
import { formatAddress, sizeOf, subnetOf, type Family } from '../../lib/ip.js';
import type { Fault } from '../../model/node/faults.js';
import type { NodeNetwork } from '../../proto/gen/swarm/v1/NodeNetwork.js';
import { output, type Commands } from './commands.js';
import { line } from '../../host/network/line.js';
import { isOwnDevice } from '../../host/network/names-of-devices.js';
import { answerOf } from './readback.js';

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

/** Returns at most one fault for each IP version. The bridges of `networks` must exist. Throws COMMAND_FAILED. */
export async function findDiversions(commands: Commands, networks: readonly NodeNetwork[]): Promise<Fault[]> {
  const blocks = networks.flatMap(({ ipam }) => ipam.flatMap(({ subnet }) => subnetOf(subnet) ?? []));
  if (blocks.length === 0) return [];
  // The last address of a subnet is the least likely to be this host's own.
  const samples = blocks.map((block) =>
    formatAddress({ family: block.family, value: block.base + sizeOf(block) - 2n }),
  );
  const input = samples.map((address) => line`route get ${address}` + '\n').join('');
  const { stdout } = await commands.run(['ip', '-json', '-force', '-batch', '-'], input);
  const diverted = stdout
    .split('\n')
    .flatMap((json) => answerOf('ip route get', json, [], (routes: ChosenRoute[]) => routes.filter(isDiverted)));
  const faults: Fault[] = [];
  for (const family of [4, 6] as const) {
    const route = diverted.find(({ dst }) => isIP(dst) === family);
    if (route) faults.push(await explain(commands, route, family));
  }
  return faults;
}

/** A conflict within the main table is an overlap of subnets: see host-subnets.ts. */
const isDiverted = ({ dev = '', table = 'main', type = 'unicast' }: ChosenRoute): boolean =>
  type === 'unicast' && table !== 'main' && !isOwnDevice(dev);

async function explain(commands: Commands, { dev = '', table = '' }: ChosenRoute, family: Family): Promise<Fault> {
  const json = await output(commands, ['ip', `-${family}`, '-json', 'rule', 'show']);
  const first = (rules: PolicyRule[]): number => rules.find((rule) => rule.table === table)?.priority ?? 1;
  const priority = answerOf('ip rule', json, [], first);
  // Like wg-quick's rule, it lets all routes of the main table win, except for the default route.
  const cure = `ip -${family} rule add pref ${Math.max(0, priority - 1)} lookup main suppress_prefixlength 0`;
  return {
    code: 'route_diverted',
    text: `the IPv${family} rule "${priority}: lookup ${table}" sends packets for tasks to ${dev}`,
    detail: '',
    advice: `Run "${cure}" on that host, also at each boot, or remove the route from table ${table}`,
  };
}
