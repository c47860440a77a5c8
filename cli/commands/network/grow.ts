/**
 * `swarm network grow`: adds addresses to the ingress network, by creating an "extension": a further ingress network
 * with its own subnet.
 */
import { swarmError } from '../../../lib/errors.js';
import { collectValues } from '../../flags/define.js';
import { buildIpamConfigs } from '../../flags/ipam.js';
import { getNetwork, listNetworks, type AddCommand } from '../shared.js';

const HELP = `
Adds a subnet to the network of published ports, as a further network such as ingress-2. Running tasks and
open connections stay as they are. New tasks and nodes get their addresses where most are free.
Without --subnet it is a /16 from the end of the cluster's pools, or less if these are small.

Examples:
  swarm network grow ingress
  swarm network grow --subnet 10.200.0.0/16 ingress`;

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('<network>', 'name or id of the ingress network')
    .option('--subnet <strings>', 'Subnet to add, in CIDR format', collectValues)
    .addHelpText('after', HELP);
  command.action(
    app.action<{ subnet?: string[] }>(async ([ref = ''], { subnet: subnets = [] }) => {
      const ipam = { configs: buildIpamConfigs({ subnets, ranges: [], gateways: [] }) };
      const { spec } = await getNetwork(app, ref);
      if (!spec.ingress) throw swarmError('CANNOT_GROW', { name: spec.name });
      const networks = await listNetworks(app);
      const name = findFreeName(new Set(networks.map((network) => network.spec.name.toLowerCase())));
      await app.cluster.createNetwork({ spec: { name, ingress: true, extension: true, ipam } });
      app.io.out(`${name}\n`);
    }),
  );
};

function findFreeName(taken: ReadonlySet<string>): string {
  let number = 2;
  while (taken.has(`ingress-${number}`)) number++;
  return `ingress-${number}`;
}
