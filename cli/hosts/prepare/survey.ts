/**
 * Collects facts from hosts that are to become nodes, and plans how to prepare each: which packages and which Node.js
 * (the "runtime") to install, and which firewall ports to open. `hasOwnEngine` means that the user has named a
 * container engine, so none is installed. Changes nothing.
 */
import { getErrorMessage, SwarmError, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { mapConcurrently } from '../../../lib/map-concurrently.js';
import { formatShortList } from '../../../lib/short-list.js';
import { isBehindNat } from '../../../model/network/encryption.js';
import { getNodeName } from '../../../model/node/name.js';
import type { Node } from '../../../proto/types.js';
import type { App, Io } from '../../app.js';
import { parseSshAddress, SshHost } from '../../remote/ssh.js';
import { SSH_LABEL } from '../address.js';
import type { ManagedHost } from '../host.js';
import type { HostPool } from '../host-pool.js';
import { withRootAccess } from '../shell.js';
import { FACTS_SCRIPT, parseHostFacts, type HostPreparationFacts } from './facts.js';
import { formatPortRange, type FirewallPorts } from './firewalls.js';
import { listJoiningHostAddresses, listNodeAddresses, needsNat, type JoinAddressFlags } from './peers.js';
import { planFirewallRules, planPreparation, type FirewallPeers, type PreparationPlan } from './plan.js';
import { createWarning } from '../../../model/warnings/warning.js';
import { printWarning } from '../../render/warning.js';

export type HostShell = Pick<ManagedHost, 'name' | 'shell'>;

export interface HostPlan<H extends HostShell = HostShell> extends PreparationPlan {
  host: H;
  distribution: string;
}

async function collectFacts({ name, shell }: HostShell, manager = ''): Promise<HostPreparationFacts> {
  const { code, stdout, stderr } = await shell.run(FACTS_SCRIPT, { args: [manager] });
  if (code !== 0) throw swarmError('INSTALLER_FAILED', { host: name, why: stderr.trim() || `exit code ${code}` });
  return parseHostFacts(stdout);
}

async function buildHostPlan(
  host: ManagedHost,
  facts: HostPreparationFacts,
  hasOwnEngine: boolean,
  peers: FirewallPeers,
): Promise<HostPlan<ManagedHost>> {
  const runtime = facts.system === 'Linux' ? await host.findNeededRuntime() : undefined;
  return { host, distribution: facts.distribution, ...planPreparation(facts, { hasOwnEngine, runtime, peers }) };
}

/**
 * Returns the plan for the first node of a new swarm. Its firewall has no other node to allow. Throws the errors of
 * `ManagedHost`.
 */
export async function planFirstNode(host: ManagedHost, hasOwnEngine: boolean): Promise<HostPlan<ManagedHost>> {
  return buildHostPlan(host, await collectFacts(host), hasOwnEngine, { addresses: [], ports: [] });
}

export interface JoinPlanInput {
  nodes: readonly Node[];
  joiningHosts: readonly ManagedHost[];
  /** The IP address of the manager that the hosts join. */
  manager: string;
  ports: readonly FirewallPorts[];
  addressFlags: JoinAddressFlags;
  hasOwnEngine: boolean;
}

/**
 * Returns the plans for the joining hosts, and for the existing nodes whose firewalls must allow them. Throws the
 * errors of `ManagedHost`.
 */
export async function planJoin(
  app: App,
  hosts: HostPool,
  { nodes, joiningHosts, manager, ports, addressFlags, hasOwnEngine }: JoinPlanInput,
): Promise<{ joiningPlans: HostPlan<ManagedHost>[]; nodePlans: HostPlan[] }> {
  const joining = await mapConcurrently(joiningHosts, limits.hosts_at_once_max, async (host) => {
    const facts = await collectFacts(host, manager);
    return { host, facts, addresses: listJoiningHostAddresses(facts, manager, addressFlags) };
  });
  const behindNat = joining.filter(({ addresses }) => needsNat(addresses, manager));
  // Only nodes whose WireGuard encryption is set up (`ready`) are checked for NAT. The other nodes do not report all of
  // their addresses, so a node that is reached through a second interface would seem to be behind NAT.
  const hasNodeBehindNat = nodes.some((node) => node.description?.encryption?.state === 'ready' && isBehindNat(node));
  const joiningPlans = await mapConcurrently(joining, limits.hosts_at_once_max, ({ host, facts }) => {
    const others = joining.filter((other) => other.host !== host).flatMap(({ addresses }) => addresses);
    const addresses = [...new Set([...nodes.flatMap(listNodeAddresses), ...others])];
    const areBehindNat = hasNodeBehindNat || behindNat.some((other) => other.host !== host);
    return buildHostPlan(host, facts, hasOwnEngine, { addresses, ports, areBehindNat });
  });

  const results = await mapConcurrently(nodes, limits.hosts_at_once_max, (node) => inspectNode(app, hosts, node));
  const inspected = results.filter((entry) => typeof entry !== 'string');
  const unreachable = results.filter((entry) => typeof entry === 'string');
  const peers = {
    addresses: [...new Set(joining.flatMap(({ addresses }) => addresses))],
    ports,
    areBehindNat: behindNat.length > 0,
  };
  if (unreachable.length > 0 && [...joining, ...inspected].some(({ facts }) => facts.firewall)) {
    const portList = `${ports.map((entry) => `${formatPortRange(entry)}/${entry.protocol}`).join(', ')} for ${peers.addresses.join(', ')}`;
    printWarning(
      app.io,
      createWarning(
        'firewall_not_inspected',
        `if these nodes have a firewall too, open ${portList} there: ${formatShortList(unreachable)}`,
      ),
    );
  }
  const nodePlans = inspected.map(({ host, facts }) => ({
    host,
    distribution: facts.distribution,
    steps: planFirewallRules(facts, peers),
    obstacles: [],
  }));
  return { joiningPlans, nodePlans: nodePlans.filter(({ steps }) => steps.length > 0) };
}

/**
 * Returns a node's facts, or else its name with the reason why they are unavailable. That is not an error, since a join
 * needs no login to existing nodes.
 */
async function inspectNode(
  app: App,
  hosts: HostPool,
  node: Node,
): Promise<{ host: HostShell; facts: HostPreparationFacts } | string> {
  const address = node.spec.labels[SSH_LABEL];
  const isConnectedHost = node.id === hosts.connectedNodeId && app.endpoint.machineInUse !== undefined;
  if (!isConnectedHost && !address) return `${getNodeName(node)} (it has no label ${SSH_LABEL})`;
  if (node.status.state === 'down') return `${getNodeName(node)} (it is down)`;
  try {
    const host = isConnectedHost || !address ? hosts.openNode(node) : createOneShotShell(app.io, address);
    return { host, facts: await collectFacts(host) };
  } catch (error) {
    if (!(error instanceof SwarmError)) throw error;
    return `${getNodeName(node)} (${getErrorMessage(error)})`;
  }
}

/**
 * Returns a shell that opens a new SSH connection for each script, and never prompts for a password. A swarm may have
 * thousands of nodes, which is too many for open connections, prompts or long timeouts.
 */
function createOneShotShell({ env }: Io, name: string): HostShell {
  const address = parseSshAddress(name);
  const run: HostShell['shell']['run'] = (...call) => {
    const ssh = new SshHost(address, env, { mayAsk: false, failFast: true });
    return ssh.run(...call).finally(() => ssh.close());
  };
  return { name, shell: withRootAccess({ run }, name) };
}
