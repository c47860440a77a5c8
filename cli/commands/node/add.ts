/** `swarm node add`: installs swarm-ts on hosts over SSH, and joins them to the swarm. */
import { isIP } from 'node:net';
import { Command, Option } from 'commander';
import { must } from '../../../lib/assert.js';
import { swarmError } from '../../../lib/errors.js';
import { getNodeName } from '../../../model/node/name.js';
import { parseAddr } from '../../../proto/rpc/address.js';
import type { Node, NodeRole } from '../../../proto/types.js';
import type { App } from '../../app.js';
import {
  addNode,
  getNewestManagerBuild,
  installPackage,
  findExistingNode,
  fetchPackage,
  waitUntilReady,
} from '../../hosts/add-node.js';
import type { ManagedHost } from '../../hosts/host.js';
import { HostPool } from '../../hosts/host-pool.js';
import { readPackage } from '../../hosts/packages.js';
import { listNodePorts } from '../../hosts/prepare/peers.js';
import { prepareHosts } from '../../hosts/prepare/prepare.js';
import { offerProxyPorts } from '../../hosts/prepare/proxy-ports.js';
import { planJoin } from '../../hosts/prepare/survey.js';
import { testNetworkPaths } from '../../hosts/test-paths.js';
import { listManagers, fetchSwarmView } from '../../hosts/view.js';
import { parseSshAddress } from '../../remote/ssh.js';
import type { AddCommand } from '../shared.js';
import {
  addAddressOptions,
  addDaemonOptions,
  toAddressFields,
  addYesOption,
  type AddressFlags,
} from '../swarm/options.js';
import { getJoinToken } from '../swarm/token.js';
import { createWarning } from '../../../model/warnings/warning.js';
import { printWarning } from '../../render/warning.js';

interface Options extends AddressFlags {
  role: NodeRole;
  package?: string;
  engine?: string;
}

const HELP = `
Each host needs Linux and a login by ssh: as root, or as a user who may use sudo without a password. If it lacks Docker
Engine or other programs, or a firewall is active there or on a node, the command shows what it would change, and asks.
It also offers to open ports 80 and 443, for routes, in ufw or firewalld.
Each host gets the version that the managers run. A host that is a member stays as it is.
Each host probes its network paths to other nodes. The command fails if it has no encrypted one, and names the cause.
The other flags are those of "swarm join". Paths in them are paths on the host.

Examples:
  swarm node add ssh://root@10.0.0.4 ssh://root@10.0.0.5
  swarm node add --role manager --advertise-addr eth1 ssh://ubuntu@host-2:2222`;

export const addCommand: AddCommand = (command, app) => {
  addYesOption(command)
    .argument('<host...>', 'ssh://[USER@]HOST[:PORT]')
    .addOption(new Option('--role <string>', 'Role of the nodes').choices(['worker', 'manager']).default('worker'))
    .option('--package <file>', 'Install this file of "npm pack", instead of the version that the managers run')
    .addHelpText('after', HELP);
  const joinOptions = addDaemonOptions(addAddressOptions(new Command())).options.filter(
    ({ long }) => long !== '--host',
  );
  for (const option of joinOptions) command.addOption(option);
  command.action(
    app.action<Options>(async (addresses, options) => {
      checkAddresses(options, addresses.length);
      addresses.forEach(parseSshAddress);
      await HostPool.use(app, (hosts) =>
        addHosts(app, hosts, [...new Set(addresses)], options, toCommandLineArgs(command, joinOptions)),
      );
    }),
  );
};

/**
 * Installs the managers' version on each host that is not yet a member, opens the firewall ports that are needed there
 * and on the existing nodes, joins the hosts, and tests their network connections to the other nodes. `hosts` opens the
 * SSH connections.
 */
async function addHosts(
  app: App,
  hosts: HostPool,
  addresses: string[],
  options: Options,
  joinFlags: string[],
): Promise<void> {
  const { io } = app;
  const customPackage = options.package === undefined ? undefined : await readPackage(io, options.package);
  const cluster = await app.cluster.getCluster({});
  /** The swarm's nodes, and which features its managers support. */
  const swarmView = await fetchSwarmView(app.cluster);
  const newHosts: ManagedHost[] = [];
  const members: Node[] = [];
  // Check all hosts before changing any, because stopping halfway could leave two managers, which is worse than one or
  // three. The checks are sequential, since ssh may prompt at each login.
  for (const host of addresses.map((address) => hosts.openAddress(address))) {
    const node = await findExistingNode(host, swarmView, cluster.id);
    if (!node) {
      newHosts.push(host);
      continue;
    }
    const member = await waitUntilReady(app, host, node.id);
    members.push(member);
    io.out(`${host.name} is already the ${node.spec.role} ${getNodeName(member)}.\n`);
  }
  if (newHosts.length < addresses.length && joinFlags.length > 0)
    printWarning(
      io,
      createWarning('join_flags_unused', `members keep their settings, so ${joinFlags.join(' ')} had no effect there.`),
    );
  if (newHosts.length === 0) return testNetworkPaths(app, members);

  const { role } = options;
  const managerVersion = getNewestManagerBuild(swarmView);
  const archive = customPackage?.archive ?? (await fetchPackage(app, managerVersion, swarmView, hosts));
  const connectedManager = listManagers(swarmView).find(({ id }) => id === hosts.connectedNodeId);
  const managerAddr = must(connectedManager?.manager_status, 'the manager that has answered').addr;
  const addressChoice = toAddressFields(options);
  const { joiningPlans: joiningHostPlans, nodePlans: existingNodePlans } = await planJoin(app, hosts, {
    nodes: swarmView.nodes,
    joiningHosts: newHosts,
    manager: parseAddr(managerAddr).host,
    ports: listNodePorts(swarmView.nodes, cluster.data_path_port, addressChoice),
    addressFlags: addressChoice,
    hasOwnEngine: options.engine !== undefined,
  });
  const executablePaths = new Map<ManagedHost, string>();
  const installPlans = joiningHostPlans.map((plan) => ({
    ...plan,
    install: async () => void executablePaths.set(plan.host, await installPackage(plan.host, archive)),
  }));
  await prepareHosts(app, [...installPlans, ...existingNodePlans]);
  await offerProxyPorts(app, newHosts);

  // Join sequentially, because raft changes its membership one node at a time.
  for (const host of newHosts) {
    const bin = must(executablePaths.get(host), 'a host that is prepared');
    const joinSettings = { role, token: getJoinToken(cluster, role), manager: managerAddr, flags: joinFlags, bin };
    const node = await addNode(app, host, joinSettings);
    members.push(node);
    io.out(`${host.name} has joined as the ${role} ${getNodeName(node)}, and is ready.\n`);
    const nodeVersion = node.description?.swarm_version ?? '';
    if (nodeVersion !== managerVersion)
      printWarning(
        io,
        createWarning('new_node_version_differs', `it runs ${nodeVersion}, while the managers run ${managerVersion}.`),
      );
  }
  await testNetworkPaths(app, members);
}

/**
 * Rejects addresses that are invalid on any host, and a literal IP address if there are several hosts, since only one
 * host can have it.
 */
function checkAddresses(options: Options, hostCount: number): void {
  const { advertise_addr, data_path_addr } = toAddressFields(options);
  for (const [flag, value] of Object.entries({
    '--advertise-addr': advertise_addr,
    '--data-path-addr': data_path_addr,
  })) {
    if (hostCount === 1 || !(isIP(value) || /^(\[|[\d.]+:\d+$)/.test(value))) continue;
    const instead = 'name an interface, or add the hosts one by one';
    throw swarmError('FLAG_OUT_OF_PLACE', { flag: `${flag} ${value}`, other: 'several hosts', instead });
  }
}

/**
 * Returns the `options` that the user has given, as command-line arguments. A boolean flag is left out if its value is
 * the same as without the flag.
 */
function toCommandLineArgs(command: Command, options: readonly Option[]): string[] {
  return options.flatMap((option) => {
    const name = option.attributeName();
    if (command.getOptionValueSource(name) !== 'cli') return [];
    const value = String(command.getOptionValue(name));
    if (option.required) return [`--${option.name()}=${value}`];
    return value === String(!option.negate) ? [`--${option.name()}`] : [];
  });
}
