/** Collects facts from hosts, and computes their preparation plans. Changes nothing. */
import { messageOf, SwarmError, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { mapConcurrently } from '../../../lib/map-concurrently.js';
import { someOf } from '../../../lib/some-of.js';
import { isBehindNat } from '../../../model/network/encryption.js';
import { nodeName } from '../../../model/node/name.js';
import type { Node } from '../../../proto/types.js';
import type { App, Io } from '../../app.js';
import { parseSshAddress, SshHost } from '../../remote/ssh.js';
import { SSH_LABEL } from '../address.js';
import type { Host } from '../host.js';
import type { Hosts } from '../hosts.js';
import { asRoot } from '../shell.js';
import { FACTS_SCRIPT, factsOf, type Facts } from './facts.js';
import { rangeOf, type Ports } from './firewalls.js';
import { addressesOfNewcomer, addressesOfNode, needsNat, type AddressChoice } from './peers.js';
import { opening, planFor, type Peers, type Plan } from './plan.js';

export type Reached = Pick<Host, 'name' | 'shell'>;

export interface HostPlan<H extends Reached = Reached> extends Plan {
  host: H;
  distribution: string;
}

async function survey({ name, shell }: Reached, manager = ''): Promise<Facts> {
  const { code, stdout, stderr } = await shell.run(FACTS_SCRIPT, { args: [manager] });
  if (code !== 0) throw swarmError('INSTALLER_FAILED', { host: name, why: stderr.trim() || `exit code ${code}` });
  return factsOf(stdout);
}

async function planOf(host: Host, facts: Facts, hasOwnEngine: boolean, peers: Peers): Promise<HostPlan<Host>> {
  const runtime = facts.system === 'Linux' ? await host.runtimeNeeded() : undefined;
  return { host, distribution: facts.distribution, ...planFor(facts, { hasOwnEngine, runtime, peers }) };
}

/** Returns the plan for a host whose firewall has no other node to allow. Throws the errors of `Host`. */
export async function planAlone(host: Host, hasOwnEngine: boolean): Promise<HostPlan<Host>> {
  return planOf(host, await survey(host), hasOwnEngine, { addresses: [], ports: [] });
}

export interface Growth {
  nodes: readonly Node[];
  newcomers: readonly Host[];
  /** The IP address of the manager that the hosts join. */
  manager: string;
  ports: readonly Ports[];
  choice: AddressChoice;
  hasOwnEngine: boolean;
}

/**
 * Returns the plans for the joining hosts, and for the existing nodes whose firewalls must allow them. Throws the
 * errors of `Host`.
 */
export async function planGrowth(
  app: App,
  hosts: Hosts,
  { nodes, newcomers, manager, ports, choice, hasOwnEngine }: Growth,
): Promise<{ ofNewcomers: HostPlan<Host>[]; ofNodes: HostPlan[] }> {
  const fresh = await mapConcurrently(newcomers, limits.hosts_at_once_max, async (host) => {
    const facts = await survey(host, manager);
    return { host, facts, addresses: addressesOfNewcomer(facts, manager, choice) };
  });
  const behindNat = fresh.filter(({ addresses }) => needsNat(addresses, manager));
  // Only nodes with active encryption are considered. An older or idle node does not list its addresses, so a second
  // interface would look like NAT.
  const hasNodeBehindNat = nodes.some((node) => node.description?.encryption?.state === 'ready' && isBehindNat(node));
  const ofNewcomers = await mapConcurrently(fresh, limits.hosts_at_once_max, ({ host, facts }) => {
    const others = fresh.filter((other) => other.host !== host).flatMap(({ addresses }) => addresses);
    const addresses = [...new Set([...nodes.flatMap(addressesOfNode), ...others])];
    const areBehindNat = hasNodeBehindNat || behindNat.some((other) => other.host !== host);
    return planOf(host, facts, hasOwnEngine, { addresses, ports, areBehindNat });
  });

  const visits = await mapConcurrently(nodes, limits.hosts_at_once_max, (node) => visit(app, hosts, node));
  const seen = visits.filter((each) => typeof each !== 'string');
  const unseen = visits.filter((each) => typeof each === 'string');
  const peers = {
    addresses: [...new Set(fresh.flatMap(({ addresses }) => addresses))],
    ports,
    areBehindNat: behindNat.length > 0,
  };
  if (unseen.length > 0 && [...fresh, ...seen].some(({ facts }) => facts.firewall)) {
    const open = `${ports.map((each) => `${rangeOf(each)}/${each.protocol}`).join(', ')} for ${peers.addresses.join(', ')}`;
    app.io.err(`Warning: if these nodes have a firewall too, open ${open} there: ${someOf(unseen)}\n`);
  }
  const ofNodes = seen.map(({ host, facts }) => ({
    host,
    distribution: facts.distribution,
    steps: opening(facts, peers),
    obstacles: [],
  }));
  return { ofNewcomers, ofNodes: ofNodes.filter(({ steps }) => steps.length > 0) };
}

/**
 * Returns a node's facts, or else its name with the reason why they are unavailable. That is not an error, since a join
 * needs no login to existing nodes.
 */
async function visit(app: App, hosts: Hosts, node: Node): Promise<{ host: Reached; facts: Facts } | string> {
  const address = node.spec.labels[SSH_LABEL];
  const isAtHand = node.id === hosts.entry && app.endpoint.machineInUse !== undefined;
  if (!isAtHand && !address) return `${nodeName(node)} (it has no label ${SSH_LABEL})`;
  if (node.status.state === 'down') return `${nodeName(node)} (it is down)`;
  try {
    const host = isAtHand || !address ? hosts.of(node) : briefly(app.io, address);
    return { host, facts: await survey(host) };
  } catch (error) {
    if (!(error instanceof SwarmError)) throw error;
    return `${nodeName(node)} (${messageOf(error)})`;
  }
}

/** Opens a new connection for each script, and never prompts for a password: a swarm may have thousands of nodes. */
function briefly({ env }: Io, name: string): Reached {
  const address = parseSshAddress(name);
  const run: Reached['shell']['run'] = (...call) => {
    const ssh = new SshHost(address, env, { mayAsk: false });
    return ssh.run(...call).finally(() => ssh.close());
  };
  return { name, shell: asRoot({ run }, name) };
}
