/** `swarm node add`: installs swarm-ts on hosts over SSH, and joins them to the swarm. */
import { isIP } from 'node:net';
import { Command, Option } from 'commander';
import { must } from '../../../lib/assert.js';
import { swarmError } from '../../../lib/errors.js';
import { nodeName } from '../../../model/node/name.js';
import { parseAddr } from '../../../proto/rpc/address.js';
import type { Node, NodeRole } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { addNode, buildOf, installOn, nodeOn, packageOf, untilReady } from '../../hosts/add-node.js';
import type { Host } from '../../hosts/host.js';
import { Hosts } from '../../hosts/hosts.js';
import { readPackage } from '../../hosts/packages.js';
import { portsBetween } from '../../hosts/prepare/peers.js';
import { prepare } from '../../hosts/prepare/prepare.js';
import { offerProxyPorts } from '../../hosts/prepare/proxy-ports.js';
import { planGrowth } from '../../hosts/prepare/survey.js';
import { testPaths } from '../../hosts/test-paths.js';
import { managersOf, viewOf } from '../../hosts/view.js';
import { parseSshAddress } from '../../remote/ssh.js';
import type { AddCommand } from '../shared.js';
import { addAddressOptions, addDaemonOptions, addressesOf, addYes, type AddressFlags } from '../swarm/options.js';
import { joinTokenOf } from '../swarm/token.js';

interface Options extends AddressFlags {
  role: NodeRole;
  package?: string;
  engine?: string;
  yes?: boolean;
}

const HELP = `
Each host needs Linux and a login by ssh: as root, or as a user who may use sudo without a password. If it lacks Docker
Engine or other programs, or a firewall is active there or on a node, the command shows what it would change, and asks.
It also offers to open ports 80 and 443, for routes, in ufw or firewalld.
Each host gets the version that the managers run. A host that is a member stays as it is.
At the end, each host probes its network paths to other nodes. A broken one is a warning, with the likely cause.
The other flags are those of "swarm join". Paths in them are paths on the host.

Examples:
  swarm node add ssh://root@10.0.0.4 ssh://root@10.0.0.5
  swarm node add --role manager --advertise-addr eth1 ssh://ubuntu@host-2:2222`;

export const addCommand: AddCommand = (command, app) => {
  addYes(command)
    .argument('<host...>', 'ssh://[USER@]HOST[:PORT]')
    .addOption(new Option('--role <string>', 'Role of the nodes').choices(['worker', 'manager']).default('worker'))
    .option('--package <file>', 'Install this file of "npm pack", instead of the version that the managers run')
    .addHelpText('after', HELP);
  const ofJoin = addDaemonOptions(addAddressOptions(new Command())).options.filter(({ long }) => long !== '--host');
  for (const option of ofJoin) command.addOption(option);
  command.action(
    app.action<Options>(async (addresses, options) => {
      checkAddresses(options, addresses.length);
      addresses.forEach(parseSshAddress);
      await Hosts.during(app, (hosts) => add(app, hosts, [...new Set(addresses)], options, wordsOf(command, ofJoin)));
    }),
  );
};

async function add(app: App, hosts: Hosts, addresses: string[], options: Options, flags: string[]): Promise<void> {
  const { io } = app;
  const given = options.package === undefined ? undefined : await readPackage(io, options.package);
  const cluster = await app.cluster.getCluster({});
  const view = await viewOf(app.cluster);
  const strangers: Host[] = [];
  const members: Node[] = [];
  // Check all hosts before changing any, because stopping halfway could leave two managers, which is worse than one or
  // three. The checks are sequential, since ssh may prompt at each login.
  for (const host of addresses.map((address) => hosts.at(address))) {
    const node = await nodeOn(host, view, cluster.id);
    if (!node) {
      strangers.push(host);
      continue;
    }
    const member = await untilReady(app, host, node.id);
    members.push(member);
    io.out(`${host.name} is already the ${node.spec.role} ${nodeName(member)}.\n`);
  }
  if (strangers.length < addresses.length && flags.length > 0)
    io.err(`Warning: members keep their settings, so ${flags.join(' ')} had no effect there.\n`);
  if (strangers.length === 0) return testPaths(app, members);

  const { role } = options;
  const build = buildOf(view);
  const archive = given?.archive ?? (await packageOf(app, build, view, hosts));
  const self = managersOf(view).find(({ id }) => id === hosts.entry);
  const manager = must(self?.manager_status, 'the manager that has answered').addr;
  const choice = addressesOf(options);
  const { ofNewcomers, ofNodes } = await planGrowth(app, hosts, {
    nodes: view.nodes,
    newcomers: strangers,
    manager: parseAddr(manager).host,
    ports: portsBetween(view.nodes, cluster.data_path_port, choice),
    choice,
    hasOwnEngine: options.engine !== undefined,
  });
  const bins = new Map<Host, string>();
  const jobs = ofNewcomers.map((plan) => ({
    ...plan,
    install: async () => void bins.set(plan.host, await installOn(plan.host, archive)),
  }));
  await prepare(app, [...jobs, ...ofNodes], options.yes === true);
  await offerProxyPorts(app, strangers, options.yes === true);

  // Join sequentially, because raft changes its membership one node at a time.
  for (const host of strangers) {
    const bin = must(bins.get(host), 'a host that is prepared');
    const joining = { role, token: joinTokenOf(cluster, role), manager, flags, bin };
    const node = await addNode(app, host, joining);
    members.push(node);
    io.out(`${host.name} has joined as the ${role} ${nodeName(node)}, and is ready.\n`);
    const runs = node.description?.swarm_version ?? '';
    if (runs !== build) io.err(`Warning: it runs ${runs}, while the managers run ${build}.\n`);
  }
  await testPaths(app, members);
}

/**
 * Rejects addresses that are invalid on any host, and a literal IP address if there are several hosts, since only one
 * host can have it.
 */
function checkAddresses(options: Options, hosts: number): void {
  const { advertise_addr, data_path_addr } = addressesOf(options);
  for (const [flag, value] of Object.entries({
    '--advertise-addr': advertise_addr,
    '--data-path-addr': data_path_addr,
  })) {
    if (hosts === 1 || !(isIP(value) || /^(\[|[\d.]+:\d+$)/.test(value))) continue;
    const instead = 'name an interface, or add the hosts one by one';
    throw swarmError('FLAG_OUT_OF_PLACE', { flag: `${flag} ${value}`, other: 'several hosts', instead });
  }
}

/** Returns the `options` that the user has given, as command-line arguments. */
function wordsOf(command: Command, options: readonly Option[]): string[] {
  return options.flatMap((option) => {
    const name = option.attributeName();
    if (command.getOptionValueSource(name) !== 'cli') return [];
    const value = String(command.getOptionValue(name));
    if (option.required) return [`--${option.name()}=${value}`];
    return value === String(!option.negate) ? [`--${option.name()}`] : [];
  });
}
