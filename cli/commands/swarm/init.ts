/**
 * `swarm init`: starts swarmd if needed, and creates a swarm with this host as its first manager. With
 * --force-new-cluster, rebuilds an existing swarm that has lost its quorum.
 */
import { Option, type Command } from 'commander';
import type { Millis } from '../../../lib/clock.js';
import { getDockerSocketPath } from '../../../engine/address.js';
import { EngineClient, EngineFailure } from '../../../engine/client.js';
import { swarmError } from '../../../lib/errors.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import { makeCluster } from '../../../proto/objects.js';
import type { App } from '../../app.js';
import { callUnary } from '../../call.js';
import { parseSocketPath } from '../../connect.js';
import { addFlags, applyFlags } from '../../flags/define.js';
import { listNatWarnings } from '../../hosts/cloud-nat.js';
import { describeFormerManagers } from '../../render/backup.js';
import type { AddCommand } from '../shared.js';
import {
  addAddressOptions,
  addDaemonOptions,
  addDataPathPortOption,
  addPoolOptions,
  toAddressFields,
  addYesOption,
  defineClusterFlags,
  JOIN_TIMEOUT_MS,
  formatJoinInstructions,
  parseDataPathPort,
  parseMaskLength,
  startDaemonIfNeeded,
  warnAboutMaxSnapshots,
  type AddressFlags,
  type DaemonFlags,
  type AddressPoolFlags,
} from './options.js';
import { handOverRecoveryKey } from './recovery-key.js';
import { formatUnlockInstructions } from './unlock-key.js';
import { createWarning } from '../../../model/warnings/warning.js';
import { formatWarning, printWarning } from '../../render/warning.js';

interface Options extends DaemonFlags, AddressFlags, AddressPoolFlags {
  dataPathPort?: string;
  forceNewCluster?: boolean;
  ipv6?: boolean;
}

const PROBE_TIMEOUT_MS: Millis = 5_000;
/**
 * This node is looked up through the Docker API socket. These error codes show that another program listens there
 * instead of this node's swarmd, since it does not know the node. `undefined` stands for a Docker engine, which sends
 * no code.
 */
const FOREIGN_SERVER_CODES: readonly (string | undefined)[] = [undefined, 'NOT_FOUND', 'NO_MANAGER', 'NOT_A_MANAGER'];

const flags = defineClusterFlags('Enable manager autolocking (requiring an unlock key to start a stopped manager)');

export const addCommand: AddCommand = (command, app) => {
  addPoolOptions(addDataPathPortOption(addAddressOptions(command)));
  command.option(
    '--force-new-cluster',
    'Rebuild the swarm now, with this host as its only manager. Use it only when most managers are lost for good',
  );
  command.addOption(new Option('--ipv6', 'Also accept clients of published ports over IPv6'));
  addYesOption(addDaemonOptions(addFlags(command, flags)));
  command.addHelpText(
    'after',
    '\nExamples:\n  swarm init\n  swarm -H ssh://root@10.0.0.1 init\n  swarm init --advertise-addr 10.0.0.1\n  swarm init --default-addr-pool 10.64.0.0/12 --default-addr-pool-mask-length 26',
  );
  command.action(
    app.action<Options>(async (_, options) => {
      const force = options.forceNewCluster === true;
      if (force) rejectFlagsIgnoredByForce(command);
      const { spec } = makeCluster({});
      applyFlags(command, flags, spec);
      warnAboutMaxSnapshots(app, spec);
      const request = {
        ...toAddressFields(options),
        data_path_port: parseDataPathPort(options.dataPathPort),
        spec,
        force_new_cluster: force,
        default_addr_pool: options.defaultAddrPool ?? [],
        default_addr_pool_mask_length: parseMaskLength(options.defaultAddrPoolMaskLength),
        ipv6: options.ipv6 === true,
      };
      const { socket, ssh } = await startDaemonIfNeeded(app, 'init', options);
      const response = await callUnary(app.local, 'Init', request, { timeoutMs: JOIN_TIMEOUT_MS });
      const { node_id, worker_join_token, advertise_addr, former_managers } = response;
      app.io.out(
        (force
          ? `Swarm rebuilt: current node (${node_id}) is its only manager now, at ${advertise_addr}.\n\n`
          : `Swarm initialized: current node (${node_id}) is now a manager.\n\n`) +
          formatJoinInstructions('worker', worker_join_token, advertise_addr) +
          `To add a manager to this swarm, run 'swarm join-token manager' and follow the instructions.\n\n`,
      );
      if (response.unlock_key) app.io.out(formatUnlockInstructions(response.unlock_key));
      if (ssh) await (await import('../../hosts/label.js')).storeSshAddress(app, node_id, ssh.address.text);
      app.io.err(describeFormerManagers(former_managers, former_managers.length + 1));
      const isAddressExplicit = force || request.advertise_addr !== '';
      const manager = { advertised: advertise_addr, dataPathPort: request.data_path_port, ssh, env: app.io.env };
      const addressWarnings = isAddressExplicit ? [] : await listNatWarnings(manager);
      for (const warning of [...response.warnings, ...addressWarnings])
        printWarning(app.io, createWarning('init_report', warning));
      if (!force) await handOverRecoveryKey(app, { isRemote: ssh !== undefined });
      if (ssh)
        app.io.err(`To prepare and add a host by SSH: swarm -H ${shellQuote(app.host)} node add ssh://USER@HOST\n`);
      app.io.err(`${ssh ? formatContextAdvice(app) : await buildDockerAdvice(socket, node_id)}\n`);
    }),
  );
};

/** Tells the user how to reach this swarm by a context: a named connection, as in `docker context`. */
const formatContextAdvice = ({ target, host }: App): string =>
  target.context === undefined
    ? `To keep this swarm under a name: swarm context create NAME ${shellQuote(host)}`
    : `The context ${target.context} leads to this swarm.`;

/**
 * Tells the user the socket of the Docker API, or warns if another program listens there: an engine, or the daemon of
 * another swarm.
 */
async function buildDockerAdvice(host: string, nodeId: string): Promise<string> {
  const addr = `unix://${getDockerSocketPath(parseSocketPath(host))}`;
  if (await isForeignServer(addr, nodeId))
    return formatWarning(
      createWarning(
        'docker_socket_taken',
        `another program answers at ${addr}, so swarmd cannot serve the Docker API there. The docker command, "swarm exec", "swarm events" and others need it. Start swarmd with a --host in a folder of its own.`,
      ),
    );
  return `The docker command works with this swarm too: DOCKER_HOST=${shellQuote(addr)} docker node ls`;
}

/**
 * Whether the server at `addr` denies knowing this node. Other failures are ignored: the swarm exists by now, so they
 * must not fail the command.
 */
async function isForeignServer(addr: string, nodeId: string): Promise<boolean> {
  try {
    await new EngineClient(addr, { timeout: PROBE_TIMEOUT_MS, keepAlive: false }).get(`/nodes/${nodeId}`);
    return false;
  } catch (error) {
    return error instanceof EngineFailure && FOREIGN_SERVER_CODES.includes(error.swarmCode);
  }
}

/**
 * Throws FLAG_OUT_OF_PLACE for flags that have no effect with --force-new-cluster, which keeps the swarm's settings and
 * this node unchanged.
 */
function rejectFlagsIgnoredByForce(command: Command): void {
  const useUpdate = 'use "swarm update" afterwards';
  const alternatives: Record<string, string> = {
    availability: 'use "swarm node update" afterwards',
    defaultAddrPool: useUpdate,
    defaultAddrPoolMaskLength: useUpdate,
    ipv6: 'use "swarm network rm ingress" and "swarm network create --ingress --ipv6 ingress" afterwards',
  };
  for (const { option } of flags) alternatives[option.attributeName()] = useUpdate;
  for (const option of command.options) {
    const instead = alternatives[option.attributeName()];
    if (instead === undefined || command.getOptionValueSource(option.attributeName()) !== 'cli') continue;
    throw swarmError('FLAG_OUT_OF_PLACE', { flag: `--${option.name()}`, other: '--force-new-cluster', instead });
  }
}
