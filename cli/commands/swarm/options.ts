/**
 * The flags that `init`, `join`, `restore`, `update` and `node add` share: addresses, options for starting swarmd (the
 * node daemon), and the swarm's settings.
 */
import { resolve } from 'node:path';
import { Option, type Command } from 'commander';
import { millisToNanos } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { parseTimeSpan } from '../../../lib/moment.js';
import { WEB_UI_FLAGS, parseWebUiFlags, type WebUiFlags } from '../../../model/access/web-ui-flags.js';
import { validateLogRetention } from '../../../model/logs/retention.js';
import { validateDownAfter } from '../../../model/node/down-after.js';
import { ALLOW_HELP, parseAllowFlag, type OptIn } from '../../../model/service/opt-ins.js';
import { CLUSTER_ON_LOSS_CHOICES } from '../../../model/volume/policy.js';
import { makeRaftConfig } from '../../../proto/blank.js';
import type { LogRetention } from '../../../proto/gen/swarm/v1/LogRetention.js';
import { checkApiName, parseListenAddr, parseServerNames } from '../../../proto/rpc/address.js';
import type { ClusterSpec } from '../../../proto/types.js';
import type { App, Io } from '../../app.js';
import { DEFAULT_STATE_DIR, ensureDaemon } from '../../daemon.js';
import { boolFlag, textFlag, type FlagDefinition } from '../../flags/define.js';
import { parseSubnet } from '../../flags/ipam.js';
import { createYesOption } from '../../flags/scripting.js';
import { parseBytes, parseCount, parseDuration, parseChoice } from '../../flags/units.js';

/** Timeout of calls such as Init and Join, which generate keys and wait for other machines. */
export const JOIN_TIMEOUT_MS = 120_000;

const MASK_LENGTH_MAX = 29; // Docker's limit
import type { Machine } from '../../endpoint/route.js';
import { resolveTargetMachine } from './machine.js';
import { ENCRYPTION_MODES } from '../../../model/network/encryption.js';
import { createWarning } from '../../../model/warnings/warning.js';
import { printWarning } from '../../render/warning.js';

export interface DaemonFlags extends WebUiFlags {
  stateDir: string;
  engine?: string;
  /** Extra rights that tasks may have on this host. */
  allow?: OptIn[];
  api?: string;
  apiName?: string;
  metrics?: string;
  /** Whether to run swarmd as a systemd service. */
  service: boolean;
}

export interface AddressFlags {
  listenAddr?: string;
  advertiseAddr?: string;
  dataPathAddr?: string;
  availability: string;
}

export function addAddressOptions(command: Command): Command {
  return command
    .option('--advertise-addr <string>', 'Address where other nodes reach this one (format: "<ip|interface>[:port]")')
    .option('--availability <string>', 'Availability of the node ("active", "pause", "drain")', 'active')
    .option('--data-path-addr <string>', 'Address or interface to use for data path traffic (format: "<ip|interface>")')
    .option('--listen-addr <node-addr>', 'Listen address (format: "<ip|interface>[:port]") (default 0.0.0.0:2377)');
}

/** Converts the address options into fields of a request. */
export const toAddressFields = (flags: AddressFlags) => ({
  listen_addr: flags.listenAddr ?? '',
  advertise_addr: flags.advertiseAddr ?? '',
  data_path_addr: flags.dataPathAddr ?? '',
  availability: parseChoice('--availability', flags.availability, ['active', 'pause', 'drain']),
});

/** Adds the options for swarmd, for commands that start the daemon if it is not running. */
export function addDaemonOptions(command: Command): Command {
  for (const { flag, value, says } of Object.values(WEB_UI_FLAGS))
    command.option(`${flag} <${value}>`, `If this command starts swarmd: ${says}`);
  return command
    .option('--state-dir <dir>', 'If this command starts swarmd: folder for its state', DEFAULT_STATE_DIR)
    .option('--engine <addr>', 'If this command starts swarmd: address of the container engine')
    .addOption(new Option('--allow <list>', `If this command starts swarmd: ${ALLOW_HELP}`).argParser(parseAllowFlag))
    .addOption(
      new Option(
        '--api <addr>',
        'If this command starts swarmd: also serve the Docker API at this address, such as 0.0.0.0:2376',
      ).argParser(validateApiAddress),
    )
    .addOption(
      new Option(
        '--api-name <list>',
        'If this command starts swarmd: names and addresses that clients of --api use for this host, such as swarm.example.com',
      ).argParser(validateApiName),
    )
    .addOption(
      new Option(
        '--metrics <addr>',
        'If this command starts swarmd: serve metrics for Prometheus at this address, such as 10.0.0.1:9323',
      ).argParser(createValidator((text) => parseListenAddr(text, '--metrics', 9323))),
    )
    .option('--no-service', 'If this command starts swarmd: run it in the background, and not as a systemd service')
    .option('-H, --host <addr>', 'ssh://[USER@]HOST, or the control socket of swarmd, which is started if needed');
}

/** For commands that may prepare a host, by installing programs or opening ports. */
export const addYesOption = (command: Command): Command =>
  command.addOption(
    createYesOption(
      'Do not ask before opening ports 80 and 443 in ufw or firewalld. By SSH: nor before installing what a host lacks, and opening ports between nodes',
    ),
  );

/**
 * Returns an argument parser that validates a value and keeps it as text, so that the error comes before swarmd is
 * started with the value.
 */
const createValidator =
  (parse: (text: string) => unknown) =>
  (text: string): string => {
    parse(text);
    return text;
  };

export const validateApiAddress = createValidator((text) =>
  parseListenAddr(text.replace(/^tcp:\/\//, ''), '--api', 2376),
);
export const validateApiName = createValidator((text) => parseServerNames(text, '--api-name'));

export function addDataPathPortOption(command: Command): Command {
  return command.option(
    '--data-path-port <uint32>',
    'Port number to use for data path traffic (1024 - 49151). If it is not set, or is 0, the default port (4789) is used.',
  );
}

/**
 * Returns 0 for the default port. Throws INVALID_FIELD outside Docker's range, which avoids the ports of the host's own
 * services.
 */
export function parseDataPathPort(text = '0'): number {
  const port = parseCount('--data-path-port', text);
  if (port === 0 || (port >= 1024 && port <= 49151)) return port;
  throw swarmError('INVALID_FIELD', { field: '--data-path-port', value: text, expected: '0, or 1024 to 49151' });
}

export interface AddressPoolFlags {
  defaultAddrPool?: string[];
  defaultAddrPoolMaskLength?: string;
}

export function addPoolOptions(command: Command): Command {
  const collectPools = (value: string, previous: string[] | undefined): string[] => [
    ...(previous ?? []),
    ...value.split(',').map((pool) => parseSubnet('--default-addr-pool', pool)),
  ];
  return command
    .option('--default-addr-pool <ipNetSlice>', 'default address pool in CIDR format', collectPools)
    .option('--default-addr-pool-mask-length <uint32>', 'default address pool subnet mask length (default 24)');
}

/** Returns 0 for the default length. */
export function parseMaskLength(text = '0'): number {
  const length = parseCount('--default-addr-pool-mask-length', text);
  if (length <= MASK_LENGTH_MAX) return length;
  const expected = `at most ${MASK_LENGTH_MAX}: a network has a gateway, and room for some containers`;
  throw swarmError('INVALID_FIELD', { field: '--default-addr-pool-mask-length', value: text, expected });
}

/** Starts swarmd on the host that `command` acts on, unless swarmd is already running. Returns that host. */
export async function startDaemonIfNeeded(app: App, command: string, flags: DaemonFlags): Promise<Machine> {
  const { io } = app;
  checkApiName(flags.apiName, flags.api !== undefined);
  const { tls } = parseWebUiFlags(flags) ?? {};
  const machine = await resolveTargetMachine(app, command);
  const options = { allow: [], ...flags, host: machine.socket };
  if (machine.ssh) {
    await (await import('../../remote/remote-daemon.js')).ensureRemoteDaemon(app, machine.ssh, options);
  } else {
    const files = tls?.by === 'files' && {
      uiCert: resolveReadablePath(io, tls.cert),
      uiKey: resolveReadablePath(io, tls.key),
    };
    if (await ensureDaemon(io, { ...options, ...files }))
      await (await import('../../hosts/prepare/proxy-ports.js')).offerLocalProxyPorts(app);
  }
  return machine;
}

/**
 * Returns an absolute path, because swarmd runs in another folder. Checks the file here, because swarmd would only log
 * a wrong path. Throws FILE_UNREADABLE.
 */
function resolveReadablePath(io: Io, path: string): string {
  io.readBytes(path, 1);
  return resolve(io.cwd, path);
}

export const CERT_EXPIRY = [
  '--cert-expiry <duration>',
  'Validity period for node certificates (ns|us|ms|s|m|h) (default 2160h0m0s)',
] as const;

/**
 * Returns the flags for the swarm's settings. `autolockHelp` is the help text of --autolock, which differs between
 * commands.
 */
export const defineClusterFlags = (autolockHelp: string): readonly FlagDefinition<ClusterSpec>[] => [
  textFlag(...CERT_EXPIRY, (spec, value, flag) => {
    spec.node_cert_expiry = parseDuration(flag, value);
  }),
  textFlag(
    '--dispatcher-heartbeat <duration>',
    'Dispatcher heartbeat period (ns|us|ms|s|m|h) (default 1s)',
    (spec, value, flag) => {
      spec.heartbeat_period = parseDuration(flag, value);
    },
  ),
  textFlag(
    '--down-after <duration>',
    'How long a node without a time of its own may be unreachable before its tasks move (at most 1h; 0 = 2.5 heartbeats)',
    (spec, value, flag) => {
      spec.down_after = parseDuration(flag, value);
      validateDownAfter(spec.down_after);
    },
  ),
  boolFlag('--autolock', autolockHelp, (spec, value) => {
    spec.encryption_config = { auto_lock_managers: value };
  }),
  textFlag(
    '--on-loss <wait|empty>',
    'Whether a task waits if the node with its volume is lost, or starts on another node without its data (default wait)',
    (spec, value, flag) => {
      const word = value.toLowerCase();
      if (word !== 'wait' && word !== 'empty')
        throw swarmError('INVALID_FIELD', { field: flag, value, expected: CLUSTER_ON_LOSS_CHOICES });
      spec.on_loss = word;
    },
  ),
  boolFlag('--default-backups', 'Back up the stacks to the nodes every 15 minutes (default true)', (spec, value) => {
    spec.default_backups_off = !value;
  }),
  textFlag(
    '--keep-logs <duration|off>',
    'How long nodes keep the log lines of their tasks. "off" also removes those that they have (default 14d)',
    (spec, value, flag) => {
      if (/^(off|false)$/i.test(value)) return setLogRetention(spec, { off: true });
      const age = parseTimeSpan(value);
      if (!age)
        throw swarmError('INVALID_FIELD', { field: flag, value, expected: 'a duration such as 12h or 14d, or off' });
      setLogRetention(spec, { off: false, max_age: millisToNanos(age) });
    },
  ),
  textFlag(
    '--keep-logs-size <bytes>',
    'How much of these lines each node keeps, compressed. The service with the most loses its oldest (default 1GiB)',
    (spec, value, flag) => {
      const max_bytes = parseBytes(flag, value);
      if (max_bytes === 0)
        throw swarmError('INVALID_FIELD', { field: flag, value, expected: 'a size. To keep none: --keep-logs off' });
      setLogRetention(spec, { max_bytes });
    },
  ),
  textFlag(
    '--encryption <required|on|off>',
    'Encrypt all traffic between nodes with WireGuard. With "on", two nodes that have never had a tunnel send plain text instead. With "off", all do (default required)',
    (spec, value, flag) => {
      const mode = ENCRYPTION_MODES.find((candidate) => candidate === value.toLowerCase());
      if (!mode) throw swarmError('INVALID_FIELD', { field: flag, value, expected: 'required, on or off' });
      spec.network_encryption = mode;
    },
  ),
  textFlag(
    '--snapshot-interval <uint>',
    'Number of log entries between Raft snapshots (default 10000)',
    (spec, value, flag) => {
      spec.raft = makeRaftConfig({ ...spec.raft, snapshot_interval: parseCount(flag, value) });
    },
  ),
  textFlag('--max-snapshots <uint>', 'Number of additional Raft snapshots to retain', (spec, value, flag) => {
    spec.raft = makeRaftConfig({ ...spec.raft, keep_old_snapshots: parseCount(flag, value) });
  }),
  textFlag(
    '--task-history-limit <int>',
    'Number of old tasks to keep for each replica (default 5)',
    (spec, value, flag) => {
      spec.task_history_retention_limit = parseCount(flag, value);
    },
  ),
];

function setLogRetention(spec: ClusterSpec, change: Partial<LogRetention>): void {
  spec.log_retention = { max_age: 0, max_bytes: 0, off: false, ...spec.log_retention, ...change };
  validateLogRetention(spec.log_retention);
}

/**
 * Warns that --max-snapshots has no effect. A manager keeps one raft snapshot, which has the complete state, so older
 * snapshots would be useless. The flag is still accepted for scripts that set it.
 */
export function warnAboutMaxSnapshots({ io }: App, { raft }: ClusterSpec): void {
  if (!raft?.keep_old_snapshots) return;
  printWarning(
    io,
    createWarning(
      'max_snapshots_ignored',
      '--max-snapshots has no effect: managers keep one snapshot. To save the state, use "swarm manager backup".',
    ),
  );
}

export function formatJoinInstructions(role: 'worker' | 'manager', token: string, addr: string): string {
  return `To add a ${role} to this swarm, run the following command:\n\n    swarm join --token ${token} ${addr}\n\n`;
}
