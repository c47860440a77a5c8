/** `swarm network create`: creates an overlay network, with the flags of `docker network create`. */
import { Option } from 'commander';
import { swarmError } from '../../../lib/errors.js';
import type { NetworkSpecInput } from '../../../proto/gen/swarm/v1/NetworkSpec.js';
import { listNetworkOptionWarnings } from '../../../model/network/options.js';
import { listEncryptionWarnings } from '../../../model/warnings/encryption.js';
import { makeNetwork } from '../../../proto/objects.js';
import { createNetwork } from '../../../client/create-network.js';
import { createClusterContext } from '../../cluster-client.js';
import { collectValues } from '../../flags/define.js';
import { buildIpamConfigs } from '../../flags/ipam.js';
import { addUnsupportedFlags } from '../../flags/unsupported.js';
import { parsePairs } from '../../flags/pairs.js';
import { createProgressPrinter } from '../../progress/deploy.js';
import type { AddCommand } from '../shared.js';
import { printWarning } from '../../render/warning.js';

interface Options {
  driver: string;
  ipamDriver: string;
  opt?: string[];
  ipamOpt?: string[];
  label?: string[];
  subnet?: string[];
  ipRange?: string[];
  gateway?: string[];
  internal?: boolean;
  attachable?: boolean;
  ingress?: boolean;
  ipv4: boolean;
  ipv6?: boolean;
  scope?: string;
}

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('<network>', 'name of the network')
    .option('-d, --driver <string>', 'Driver to manage the Network', 'overlay')
    .option('--gateway <strings>', 'IPv4 or IPv6 Gateway for the master subnet', collectCommaSeparated)
    .option('--ip-range <strings>', 'Allocate container ip from a sub-range', collectCommaSeparated)
    .option('--ipam-driver <string>', 'IP Address Management Driver', 'default')
    .option('--ipam-opt <map>', 'Set IPAM driver specific options', collectValues)
    .option('--label <list>', 'Set metadata on a network', collectValues)
    .option('-o, --opt <map>', 'Set driver specific options', collectValues)
    .option('--scope <string>', "Control the network's scope")
    .option('--subnet <strings>', 'Subnet in CIDR format that represents a network segment', collectCommaSeparated);
  const switches: [string, string][] = [
    ['--attachable', 'Enable manual container attachment'],
    ['--ingress', 'Create swarm routing-mesh network'],
    ['--internal', 'Restrict external access to the network'],
    ['--ipv6', 'Enable or disable IPv6 address assignment'],
  ];
  for (const [flag, description] of switches) command.addOption(new Option(flag, description));
  command.addOption(new Option('--ipv4', 'Enable or disable IPv4 address assignment').default(true));
  addUnsupportedFlags(command, ['aux-address', 'config-from', 'config-only']);
  command.addHelpText(
    'after',
    `
Without --subnet the network gets one from the cluster's pools (swarm update --default-addr-pool).

Examples:
  swarm network create front
  swarm network create --attachable --subnet 10.20.0.0/24 --opt com.docker.network.driver.mtu=1400 tools
  swarm network create --internal --label tier=data back
  swarm network create --opt encrypted private`,
  );
  command.action(
    app.action<Options>(async ([name = ''], options) => {
      const { spec } = makeNetwork({ spec: buildNetworkSpec(name, options) });
      const context = createClusterContext(app);
      const id = await createNetwork(context, spec, createProgressPrinter(app));
      const { driver_config: driver, ipam } = spec;
      const warnings = listNetworkOptionWarnings(name, {
        driver: driver?.options ?? {},
        ipam: ipam?.driver?.options ?? {},
      });
      for (const warning of [...warnings, ...(await listEncryptionWarnings({ networks: [spec] }, context))])
        printWarning(app.io, warning);
      app.io.out(`${id}\n`);
    }),
  );
};

function buildNetworkSpec(name: string, options: Options): NetworkSpecInput {
  const { scope = 'swarm', ipv4 } = options;
  if (scope !== 'swarm') {
    const expected = 'it must be swarm. For a network of a single node, use `docker network create` there';
    throw swarmError('INVALID_FIELD', { field: '--scope', value: scope, expected });
  }
  if (!ipv4)
    throw swarmError('USAGE', { why: '--ipv4=false is not available: every overlay network has IPv4 addresses' });
  return {
    name,
    labels: parsePairs('--label', options.label ?? []),
    driver_config: { name: options.driver, options: parsePairs('--opt', options.opt ?? []) },
    ipv6_enabled: options.ipv6 === true,
    internal: options.internal === true,
    attachable: options.attachable === true,
    ingress: options.ingress === true,
    ipam: {
      driver: { name: options.ipamDriver, options: parsePairs('--ipam-opt', options.ipamOpt ?? []) },
      configs: buildIpamConfigs({
        subnets: options.subnet ?? [],
        ranges: options.ipRange ?? [],
        gateways: options.gateway ?? [],
      }),
    },
  };
}

/** Collects the values of a flag that may be repeated, and whose value may be a comma-separated list. */
function collectCommaSeparated(value: string, previous: string[] | undefined): string[] {
  return [...(previous ?? []), ...value.split(',')];
}
