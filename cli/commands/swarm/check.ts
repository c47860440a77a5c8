/** `swarm check`: diagnoses this host, its daemon, its connections to other nodes and, on a manager, the backups. */
import { DEFAULT_ENGINE, engineOf } from '../../../engine/address.js';
import { hasCode, messageOf } from '../../../lib/errors.js';
import type { LocalStatus } from '../../../proto/gen/swarm/v1/LocalStatus.js';
import { encryptionStateOf, isBehindNat, isEncrypted, wireguardPortOf } from '../../../model/network/encryption.js';
import { doubtLine } from '../../../model/volume/doubts.js';
import { unary } from '../../call.js';
import type { App } from '../../app.js';
import { isProblem, type Finding } from '../../../host/check.js';
import { checkPeers, reachOver, type NetworksThere, type Peer } from '../../check/peers.js';
import { answers, socketPath } from '../../connect.js';
import { canRestartDaemon, DEFAULT_STATE_DIR } from '../../daemon.js';
import { exitCodes } from '../../exit-codes.js';
import { formatOption } from '../../flags/scripting.js';
import { swarmThere } from '../../remote/swarm-there.js';
import { renderFindings } from '../../render/findings.js';
import { asLines, exact } from '../../render/visible.js';
import { problemLine } from '../../render/volume-backups.js';
import type { AddCommand } from '../shared.js';
import { readBackupStates } from '../volume/backups.js';
import { machineFor } from './machine.js';
import { nodeName } from '../../../model/node/name.js';

interface Options {
  engine?: string;
  stateDir: string;
  format?: string;
}

const DATA_PORT = 4789;

export const addCommand: AddCommand = (command, app) => {
  command
    .option('--engine <addr>', `Address of the container engine (default $DOCKER_HOST, else ${DEFAULT_ENGINE})`)
    .option('--state-dir <dir>', 'Where swarmd keeps its state', DEFAULT_STATE_DIR)
    .addOption(formatOption('Format of the findings'))
    .addHelpText(
      'after',
      '\nChecks this host. On a node of a swarm, also checks whether the other nodes answer. Changes nothing.' +
        '\nOn a manager, also reports doubts about the data of volumes, and backups that have failed, are overdue or are suspect.' +
        '\nThe exit code is 1 if any check warns or fails.',
    )
    .action(
      app.action<Options>(async (_, { engine, stateDir, format }) => {
        const { socket, ssh } = await machineFor(app, 'check');
        const flags = ['--state-dir', stateDir, ...(engine === undefined ? [] : ['--engine', engine])];
        if (format === 'json') flags.push('--format', format);
        if (ssh) return swarmThere(app.io, ssh, socket, ['check', ...flags]);
        const addr = engine ?? engineOf(app.io.env, socketPath(socket)) ?? DEFAULT_ENGINE;
        const findings = await app.io.checkHost(addr, stateDir);
        const status = await statusOf(app).catch((error: unknown) => {
          if (!hasCode(error, 'UNREACHABLE')) throw error;
          findings.push({ subject: 'swarmd', level: 'unknown', found: messageOf(error) });
        });
        if (status) findings.push(...(await checkDaemon(app, status)));
        if (status?.manager?.quorum) findings.push(...(await checkBackups(app)));
        app.io.out(
          format === 'json' ? exact(asLines(findings.map((one) => JSON.stringify(one)))) : renderFindings(findings),
        );
        return findings.some(isProblem) ? exitCodes.failed : exitCodes.done;
      }),
    );
};

/** Returns undefined if no daemon runs yet. Throws UNREACHABLE if this user may not access the daemon. */
async function statusOf(app: App): Promise<LocalStatus | undefined> {
  return (await answers(socketPath(app.host))) ? unary(app.local, 'GetStatus', {}) : undefined;
}

/** Checks the daemon of this host, and whether the other nodes answer. */
export async function checkDaemon(app: App, status: LocalStatus): Promise<Finding[]> {
  const peers = status.state === 'active' ? await peersOf(app, status) : [];
  const reached = await checkPeers(reachOver(app.io.clock), peers);
  return [checkVersion(status.version, app), ...checkMember(status), ...reached];
}

/** A new version takes effect only when the daemon restarts. */
function checkVersion(runs: string, { io, host }: App): Finding {
  const subject = 'swarmd';
  const installed = io.version;
  if (runs === installed) return { subject, level: 'good', found: runs };
  return {
    subject,
    level: 'poor',
    found: `runs ${runs}, while ${installed} is installed`,
    fix: canRestartDaemon(io, host)
      ? 'swarm restart-daemon'
      : 'restart your own service, or end swarmd and start it again with the same flags',
  };
}

/** Returns the problems of this node that "swarm info" also shows. */
function checkMember({ error, manager }: LocalStatus): Finding[] {
  const subject = 'node';
  if (error !== '') return [{ subject, level: 'poor', found: error }];
  if (!manager || manager.quorum) return [];
  return [{ subject, level: 'poor', found: 'the managers have no leader: "swarm node ls" says what to do' }];
}

/** Returns no findings for a swarm that has no backups, and no doubts about the data of its volumes. */
async function checkBackups(app: App): Promise<Finding[]> {
  const subject = 'backups';
  try {
    const { states, doubts } = await readBackupStates(app);
    const findings = [
      ...doubts.map((doubt): Finding => ({ subject: 'volumes', level: 'poor', found: doubtLine(doubt) })),
      ...states.flatMap(({ name, problems }) =>
        problems.map((each): Finding => ({ subject, level: 'poor', found: `${name}: ${problemLine(each)}` })),
      ),
    ];
    if (findings.length > 0 || states.length === 0) return findings;
    return [{ subject, level: 'good', found: 'none has failed or is overdue' }];
  } catch (error) {
    if (hasCode(error, 'UNIMPLEMENTED')) return []; // swarmd is older than this command
    throw error;
  }
}

/** Returns all other nodes if this host's manager has a quorum, and the other managers otherwise. */
async function peersOf(app: App, status: LocalStatus): Promise<Peer[]> {
  if (!status.manager?.quorum) {
    const others = status.managers.filter((addr) => addr !== status.advertise_addr);
    return others.map((manager) => ({ name: manager, manager }));
  }
  const [{ nodes }, cluster, inUse] = await Promise.all([
    app.cluster.listNodes({}),
    app.cluster.getCluster({}),
    nodesInUse(app),
  ]);
  const port = cluster.data_path_port || DATA_PORT;
  const networksOf = networksFinder(app);
  const others = nodes.filter(({ id }) => id !== status.node_id);
  return others.map((node) => {
    const host = node.description?.data_path_addr || node.status.addr;
    const isInTunnel = encryptionStateOf(node) === 'ready';
    // A node behind NAT initiates its WireGuard tunnels itself, so it needs no open port.
    const hasOpenPort = isInTunnel ? !isBehindNat(node) : inUse?.encrypted.has(node.id);
    return {
      name: nodeName(node),
      networks: () => networksOf(node.id),
      ...(node.manager_status && { manager: node.manager_status.addr }),
      ...(host !== '' && { data: { host, port } }),
      ...(host !== '' && hasOpenPort && { encrypted: { host, port: wireguardPortOf(port) } }),
      lacksOpenNetworks: inUse?.open.has(node.id) === false,
    };
  });
}

/**
 * Returns the ids of the nodes that run tasks in encrypted networks, and of those that run tasks in unencrypted
 * (`open`) networks. Returns undefined if no network is encrypted.
 */
async function nodesInUse({ cluster }: App): Promise<{ encrypted: Set<string>; open: Set<string> } | undefined> {
  const { networks } = await cluster.listNetworks({});
  const encrypted = networks.filter(({ spec }) => isEncrypted({ options: spec?.driver_config?.options ?? {} }));
  if (encrypted.length === 0) return undefined;
  const ids = new Set(encrypted.map(({ id }) => id));
  const { tasks } = await cluster.listTasks({});
  const running = tasks.filter(({ status }) => status.state === 'running');
  const nodesOf = (isMeant: (networkId: string) => boolean): Set<string> =>
    new Set(
      running
        .filter((task) => task.networks.some(({ network_id }) => isMeant(network_id)))
        .map(({ node_id }) => node_id),
    );
  return { encrypted: nodesOf((id) => ids.has(id)), open: nodesOf((id) => !ids.has(id)) };
}

/**
 * Returns a lazy lookup of each node's network state: the managers are asked once for all nodes, and only if a check
 * needs the result.
 */
function networksFinder({ cluster }: App): (nodeId: string) => Promise<NetworksThere> {
  let asked: Promise<(nodeId: string) => NetworksThere> | undefined;
  const unknown = (err: string): NetworksThere => ({ facts: 0, missing: [], err });
  const ask = async (): Promise<(nodeId: string) => NetworksThere> => {
    try {
      const { nodes } = await cluster.verifyNetworks({});
      return (id) => nodes.find(({ node_id }) => node_id === id) ?? unknown('it has just joined or left');
    } catch (error) {
      return () => unknown(messageOf(error));
    }
  };
  return async (nodeId) => (await (asked ??= ask()))(nodeId);
}
