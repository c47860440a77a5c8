/**
 * `swarm check`: diagnoses this host, its daemon, its connections to other nodes and, on a manager, the backups. Each
 * result is a `HostCheckFinding`, whose `found` says what was observed, and whose `level` is 'good', 'poor' (a
 * warning), 'bad' (a failure) or 'unknown'.
 */
import { DEFAULT_ENGINE, findEngineInEnv } from '../../../engine/address.js';
import { hasCode, getErrorMessage } from '../../../lib/errors.js';
import type { LocalStatus } from '../../../proto/gen/swarm/v1/LocalStatus.js';
import { getEncryptionState, isBehindNat, isEncrypted, getWireguardPort } from '../../../model/network/encryption.js';
import { formatDoubt } from '../../../model/volume/doubts.js';
import { callUnary } from '../../call.js';
import type { App } from '../../app.js';
import { isProblem } from '../../../host/check.js';
import type { HostCheckFinding } from '../../../host/check-types.js';
import { checkPeers, createNetworkProber, type PeerNetworkState, type PeerNode } from '../../check/peers.js';
import { isSocketListening, parseSocketPath } from '../../connect.js';
import { canRestartDaemon, DEFAULT_STATE_DIR } from '../../daemon.js';
import { exitCodes } from '../../exit-codes.js';
import { createFormatOption } from '../../flags/scripting.js';
import { runRemoteSwarm } from '../../remote/remote-swarm.js';
import { renderFindings } from '../../render/findings.js';
import { joinLines, toRawOutput } from '../../render/escape.js';
import { formatBackupProblem } from '../../render/volume-backups.js';
import type { AddCommand } from '../shared.js';
import { readBackupStates } from '../volume/backups.js';
import { resolveTargetMachine } from './machine.js';
import { getNodeName } from '../../../model/node/name.js';

interface Options {
  engine?: string;
  stateDir: string;
  format?: string;
}

const DEFAULT_DATA_PATH_PORT = 4789;

export const addCommand: AddCommand = (command, app) => {
  command
    .option('--engine <addr>', `Address of the container engine (default $DOCKER_HOST, else ${DEFAULT_ENGINE})`)
    .option('--state-dir <dir>', 'Where swarmd keeps its state', DEFAULT_STATE_DIR)
    .addOption(createFormatOption('Format of the findings'))
    .addHelpText(
      'after',
      '\nChecks this host. On a node of a swarm, also checks whether the other nodes answer. Changes nothing.' +
        '\nOn a manager, also reports doubts about the data of volumes, and backups that have failed, are overdue or are suspect.' +
        '\nThe exit code is 1 if any check warns or fails.',
    )
    .action(
      app.action<Options>(async (_, { engine, stateDir, format }) => {
        const { socket, ssh } = await resolveTargetMachine(app, 'check');
        const flags = ['--state-dir', stateDir, ...(engine === undefined ? [] : ['--engine', engine])];
        if (format === 'json') flags.push('--format', format);
        if (ssh) return runRemoteSwarm(app.io, ssh, socket, ['check', ...flags]);
        const addr = engine ?? findEngineInEnv(app.io.env, parseSocketPath(socket)) ?? DEFAULT_ENGINE;
        const findings = await app.io.checkHost(addr, stateDir);
        const status = await fetchLocalStatus(app).catch((error: unknown) => {
          if (!hasCode(error, 'UNREACHABLE')) throw error;
          findings.push({ subject: 'swarmd', level: 'unknown', found: getErrorMessage(error) });
        });
        if (status) findings.push(...(await checkDaemon(app, status)));
        if (status?.manager?.quorum) findings.push(...(await checkBackups(app)));
        app.io.out(
          format === 'json'
            ? toRawOutput(joinLines(findings.map((finding) => JSON.stringify(finding))))
            : renderFindings(findings),
        );
        return findings.some(isProblem) ? exitCodes.failed : exitCodes.done;
      }),
    );
};

/** Returns undefined if no daemon runs yet. Throws UNREACHABLE if this user may not access the daemon. */
async function fetchLocalStatus(app: App): Promise<LocalStatus | undefined> {
  return (await isSocketListening(parseSocketPath(app.host))) ? callUnary(app.local, 'GetStatus', {}) : undefined;
}

/** Checks the daemon of this host, and whether the other nodes answer. */
export async function checkDaemon(app: App, status: LocalStatus): Promise<HostCheckFinding[]> {
  const peers = status.state === 'active' ? await listPeers(app, status) : [];
  const peerFindings = await checkPeers(createNetworkProber(app.io.clock), peers);
  return [checkVersion(status.version, app), ...checkMembership(status), ...peerFindings];
}

/** A new version takes effect only when the daemon restarts. */
function checkVersion(runningVersion: string, { io, host }: App): HostCheckFinding {
  const subject = 'swarmd';
  const installed = io.version;
  if (runningVersion === installed) return { subject, level: 'good', found: runningVersion };
  return {
    subject,
    level: 'poor',
    found: `runs ${runningVersion}, while ${installed} is installed`,
    fix: canRestartDaemon(io, host)
      ? 'swarm restart-daemon'
      : 'restart your own service, or end swarmd and start it again with the same flags',
  };
}

/** Returns the problems of this node that "swarm info" also shows. */
function checkMembership({ error, manager }: LocalStatus): HostCheckFinding[] {
  const subject = 'node';
  if (error !== '') return [{ subject, level: 'poor', found: error }];
  if (!manager || manager.quorum) return [];
  return [{ subject, level: 'poor', found: 'the managers have no leader: "swarm node ls" says what to do' }];
}

/**
 * Reports backups that have failed, are overdue or are "suspect". Also reports "doubts": warnings that a volume's data
 * is uncertain, for example missing. Returns no findings for a swarm that has neither backups nor doubts.
 */
async function checkBackups(app: App): Promise<HostCheckFinding[]> {
  const subject = 'backups';
  const { states, doubts } = await readBackupStates(app);
  const findings = [
    ...doubts.map((doubt): HostCheckFinding => ({ subject: 'volumes', level: 'poor', found: formatDoubt(doubt) })),
    ...states.flatMap(({ name, problems }) =>
      problems.map((problem): HostCheckFinding => ({
        subject,
        level: 'poor',
        found: `${name}: ${formatBackupProblem(problem)}`,
      })),
    ),
  ];
  if (findings.length > 0 || states.length === 0) return findings;
  return [{ subject, level: 'good', found: 'none has failed or is overdue' }];
}

/**
 * Returns all other nodes if this host's manager has a quorum, and the other managers otherwise. Each comes with the
 * addresses to probe: `manager` (raft), `data` (VXLAN) and `encrypted` (WireGuard). `lacksOpenNetworks` means that the
 * cluster has encrypted networks, and the node runs no task in an unencrypted one.
 */
async function listPeers(app: App, status: LocalStatus): Promise<PeerNode[]> {
  if (!status.manager?.quorum) {
    const others = status.managers.filter((addr) => addr !== status.advertise_addr);
    return others.map((manager) => ({ name: manager, manager }));
  }
  const [{ nodes }, cluster, nodesByEncryption] = await Promise.all([
    app.cluster.listNodes({}),
    app.cluster.getCluster({}),
    findNodesByEncryption(app),
  ]);
  const port = cluster.data_path_port || DEFAULT_DATA_PATH_PORT;
  const getNetworkState = createNetworkStateLookup(app);
  const others = nodes.filter(({ id }) => id !== status.node_id);
  return others.map((node) => {
    const host = node.description?.data_path_addr || node.status.addr;
    /** Whether the node has set up WireGuard, through which the nodes encrypt their overlay traffic. */
    const usesWireguard = getEncryptionState(node) === 'ready';
    // Whether to probe the node's WireGuard port. A node behind NAT initiates its WireGuard tunnels itself, so it needs
    // no open port. A node that has not set up WireGuard is probed only if it runs tasks in an encrypted network.
    const needsWireguardPort = usesWireguard ? !isBehindNat(node) : nodesByEncryption?.encrypted.has(node.id);
    return {
      name: getNodeName(node),
      networks: () => getNetworkState(node.id),
      ...(node.manager_status && { manager: node.manager_status.addr }),
      ...(host !== '' && { data: { host, port } }),
      ...(host !== '' && needsWireguardPort && { encrypted: { host, port: getWireguardPort(port) } }),
      lacksOpenNetworks: nodesByEncryption?.open.has(node.id) === false,
    };
  });
}

/**
 * Returns the ids of the nodes that run tasks in encrypted networks, and of those that run tasks in unencrypted
 * (`open`) networks. Returns undefined if no network is encrypted.
 */
async function findNodesByEncryption({
  cluster,
}: App): Promise<{ encrypted: Set<string>; open: Set<string> } | undefined> {
  const { networks } = await cluster.listNetworks({});
  const encrypted = networks.filter(({ spec }) => isEncrypted({ options: spec?.driver_config?.options ?? {} }));
  if (encrypted.length === 0) return undefined;
  const ids = new Set(encrypted.map(({ id }) => id));
  const { tasks } = await cluster.listTasks({});
  const running = tasks.filter(({ status }) => status.state === 'running');
  const findNodesUsing = (matchesNetwork: (networkId: string) => boolean): Set<string> =>
    new Set(
      running
        .filter((task) => task.networks.some(({ network_id }) => matchesNetwork(network_id)))
        .map(({ node_id }) => node_id),
    );
  return { encrypted: findNodesUsing((id) => ids.has(id)), open: findNodesUsing((id) => !ids.has(id)) };
}

/**
 * Returns a function that gives a node's network state: the number of expected kernel settings that were checked
 * (`facts`), and those that are missing. Its first call asks the managers about all nodes, and later calls reuse the
 * answer.
 */
function createNetworkStateLookup({ cluster }: App): (nodeId: string) => Promise<PeerNetworkState> {
  let cached: Promise<(nodeId: string) => PeerNetworkState> | undefined;
  const createUnknownState = (err: string): PeerNetworkState => ({ facts: 0, missing: [], err });
  const fetchStates = async (): Promise<(nodeId: string) => PeerNetworkState> => {
    try {
      const { nodes } = await cluster.verifyNetworks({});
      return (id) => nodes.find(({ node_id }) => node_id === id) ?? createUnknownState('it has just joined or left');
    } catch (error) {
      return () => createUnknownState(getErrorMessage(error));
    }
  };
  return async (nodeId) => (await (cached ??= fetchStates()))(nodeId);
}
