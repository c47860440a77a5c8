/** `swarmd`: parses flags, runs one Daemon, handles signals. Only this file reads the environment or calls `exit`. */
import { readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { setDefaultHighWaterMark } from 'node:stream';
import { Command, Option } from 'commander';
import type { StopReason } from '../agent/agent.js';
import { SystemCommandRunner } from '../agent/network/commands.js';
import { KernelMeter } from '../agent/usage/kernel-meter.js';
import { DockerEngine } from '../agent/engine/docker.js';
import { EngineInfoCache } from '../agent/engine/info-cache.js';
import { SystemdEngineUnit } from '../agent/engine/systemd-unit.js';
import { checkHost } from '../host/check.js';
import { createHostView } from '../host/view.js';
import { runHelper } from '../host/run-program.js';
import { BulkThrottle, setBulkThrottle } from '../lib/bulk-throttle.js';
import { SystemClock, type Clock } from '../lib/clock.js';
import { isDefaultDockerSocket } from '../engine/docker-socket.js';
import {
  avoidEngineSocket,
  DEFAULT_ENGINE,
  getDockerSocketPath,
  findEngineInEnv,
  getReadOnlySocketPath,
} from '../engine/address.js';
import { getErrorMessage, SwarmError, swarmError } from '../lib/errors.js';
import { raiseConnectAttemptTimeout } from '../lib/connect-timeout.js';
import { ensureFolder } from '../lib/files.js';
import { limits } from '../lib/limits.js';
import { createLog, LOG_LEVELS, type Log, type LogLevel } from '../lib/log.js';
import { stopPoolingBuffers } from '../lib/own-buffers.js';
import { SystemRandom } from '../lib/random.js';
import { isRestartMarked } from '../host/restart-mark.js';
import { hasSystemd, isShuttingDown, isSystemUp, SYSTEMD_TIMEOUT, querySystemState } from '../lib/systemd.js';
import { BUILD } from '../lib/version.js';
import { WEB_UI_FLAGS, parseWebUiFlags, type WebUiFlags } from '../model/access/web-ui-flags.js';
import { ALLOW_HELP, parseAllowFlag, type OptIn } from '../model/service/opt-ins.js';
import { checkApiName, parseListenAddr, parseServerNames, type HostPort } from '../proto/rpc/address.js';
import { listInterfaceAddresses } from './address/interfaces.js';
import { procCpuMeter } from '../agent/usage/cpu-meter.js';
import { Daemon } from './daemon.js';
import { toShortcomings } from './host-faults.js';
import { addPriorityPrefix, isJournalStream } from './journal.js';
import { startMallocTrimmer } from './malloc-trim.js';
import { LOG_FILE_NAME, createRotatingLog } from './own-log.js';
import { updateOwnUnit } from './own-unit.js';
import { resolvesWithin } from '../lib/timeout.js';
import { DAEMON_PRIORITY, setOwnPriority } from './priority.js';

interface Flags extends WebUiFlags {
  stateDir: string;
  host: string;
  engine?: string;
  /** What tasks on this node may use beyond a plain container. */
  allow: OptIn[];
  api?: HostPort;
  apiName?: string[];
  metrics?: HostPort;
  logLevel: LogLevel;
}

const DEFAULT_STATE_DIR = '/var/lib/swarm';

const API_HELP =
  'also serve the Docker API at this address, such as 0.0.0.0:2376, with certificates from "swarm access add"';

const API_NAME_HELP =
  "names and addresses that clients of --api use for this host, separated by commas. The host's own are always included";

const METRICS_HELP = 'serve metrics for Prometheus at this address, such as 10.0.0.1:9323, without authentication';

const command = new Command('swarmd')
  .description(
    'The swarm daemon, which runs on every host of a swarm. `swarm init` and `swarm join` start it if it is not running.',
  )
  .version(BUILD)
  .option('--state-dir <dir>', "folder for this host's identity and state", DEFAULT_STATE_DIR)
  .option('--host <addr>', 'local control socket', 'unix:///run/swarm/swarm.sock')
  .option('--engine <addr>', `container engine (default: $DOCKER_HOST, else ${DEFAULT_ENGINE})`)
  .addOption(new Option('--allow <list>', ALLOW_HELP).argParser(parseAllowFlag).default([], 'nothing'))
  .addOption(
    new Option('--api <addr>', API_HELP).argParser((text) =>
      parseListenAddr(text.replace(/^tcp:\/\//, ''), '--api', 2376),
    ),
  )
  .addOption(new Option('--api-name <list>', API_NAME_HELP).argParser((text) => parseServerNames(text, '--api-name')))
  .addOption(new Option('--metrics <addr>', METRICS_HELP).argParser((text) => parseListenAddr(text, '--metrics', 9323)))
  .addOption(new Option('--log-level <level>', 'lowest level to log').choices(LOG_LEVELS).default('info'))
  .allowExcessArguments(false)
  .action(run);
for (const { flag, value, says } of Object.values(WEB_UI_FLAGS)) command.option(`${flag} <${value}>`, says);

/**
 * Starts the daemon, and runs until a signal comes. Exits with 0 after SIGTERM or SIGINT, and with 1 if it cannot start
 * or continue.
 */
async function run(flags: Flags): Promise<void> {
  checkApiName(flags.apiName?.join(), flags.api !== undefined);
  const webUi = parseWebUiFlags(flags);
  ensureFolder(flags.stateDir);
  /** Logs to stderr (file descriptor 2), and rotates the log file if stderr is that file. */
  const stderr = createRotatingLog(join(flags.stateDir, LOG_FILE_NAME), 2);
  const log = createLog(flags.logLevel, isJournalStream(2, process.env) ? addPriorityPrefix(stderr) : stderr);
  const exitOnFatalError = (error: unknown): never => {
    log.fatal({ err: error, ...(error instanceof SwarmError ? { code: error.code } : {}) }, 'swarmd ends');
    process.exit(1);
  };
  process.on('uncaughtException', exitOnFatalError);
  process.on('unhandledRejection', exitOnFatalError);
  // Node.js would print its warnings as plain text. Users can do nothing about our use of an experimental module.
  process.removeAllListeners('warning').on('warning', (warning) => {
    log[warning.name === 'ExperimentalWarning' ? 'debug' : 'warn']({ err: warning }, 'Node.js warns');
  });

  setDefaultHighWaterMark(false, limits.stream_buffer_bytes);
  try {
    setOwnPriority(DAEMON_PRIORITY);
  } catch (error) {
    log.info({ err: getErrorMessage(error) }, 'swarmd keeps its usual priority'); // lacks the permission
  }
  const socketPath = parseUnixPath(flags.host);
  const engine = flags.engine ?? findEngineInEnv(process.env, socketPath) ?? DEFAULT_ENGINE;
  ensureFolder(dirname(socketPath), 0o755);
  avoidEngineSocket(engine, socketPath);
  process.umask(0o077); // files are private to root from here on, even in another user's folder
  const clock = new SystemClock();
  setBulkThrottle(new BulkThrottle(clock, procCpuMeter));
  startMallocTrimmer({ clock, log });
  const engineUnit = findEngineUnit(engine, clock, log);
  /** The option `page` configures the web UI, and `meter` measures the resource usage of the host and its tasks. */
  const daemon = await Daemon.start({
    stateDir: flags.stateDir,
    socketPath,
    dockerApi: {
      engine,
      socket: getDockerSocketPath(socketPath),
      readOnlySocket: getReadOnlySocketPath(socketPath),
      ...(flags.api && { at: flags.api }),
      ...(flags.apiName && { names: flags.apiName }),
    },
    ...(flags.metrics && { metricsAt: flags.metrics }),
    page: webUi,
    engine: new DockerEngine({
      addr: engine,
      clock,
      unit: engineUnit,
      infoCache: new EngineInfoCache(`${socketPath}.engine`, clock),
    }),
    ...getRuntimeFolders(flags.stateDir),
    allowed: flags.allow,
    registryTrust: {
      certsDir: '/etc/docker/certs.d',
      systemCaFiles: [
        '/etc/ssl/certs/ca-certificates.crt',
        '/etc/pki/tls/certs/ca-bundle.crt',
        '/etc/ssl/ca-bundle.pem',
      ],
      extraCaFile: process.env['NODE_EXTRA_CA_CERTS'], // Node.js ignores it for connections with their own CAs
    },
    programs: {
      swarm: [process.execPath, join(import.meta.dirname, '../cli/main.js')],
      path: process.env['PATH'] ?? '/usr/local/bin:/usr/bin:/bin',
    },
    commands: new SystemCommandRunner({ clock }),
    meter: new KernelMeter(clock),
    /** Checks the host, and returns the requirements that it does not meet. */
    findShortcomings: async () => {
      const hostView = createHostView(runHelper, engine, clock);
      const fetchFromEngine = async (path: string): Promise<unknown> => {
        await engineUnit?.guard();
        return hostView.fetchFromEngine(path);
      };
      const findings = await checkHost({ ...hostView, fetchFromEngine }, flags.stateDir);
      return toShortcomings(findings);
    },
    interfaces: listInterfaceAddresses,
    version: BUILD,
    clock,
    random: new SystemRandom(),
    log,
    onFatal: exitOnFatalError,
  });
  log.info(
    {
      version: BUILD,
      stateDir: flags.stateDir,
      host: flags.host,
      engine,
      allow: flags.allow,
      pid: process.pid,
    },
    'swarmd serves',
  );

  let stopping = false;
  const stop = (signal: NodeJS.Signals): void => {
    if (stopping) return;
    stopping = true;
    log.info({ signal }, 'swarmd stops; containers keep running');
    void detectStopReason(clock, socketPath)
      .then((reason) => daemon.stop(reason))
      .then(() => process.exit(0), exitOnFatalError);
  };
  process.on('SIGTERM', stop);
  process.on('SIGINT', stop);

  if (!hasSystemd()) return;
  try {
    await updateOwnUnit({ cgroups: readFileSync('/proc/self/cgroup', 'utf8'), pid: process.pid, run: runHelper, log });
  } catch (error) {
    log.warn({ err: getErrorMessage(error) }, 'cannot add resource settings to the unit');
  }
}

/**
 * Finds out whether only the daemon restarts, or the host shuts down. A command that restarts swarmd leaves a marker
 * file for this. Otherwise systemd is asked. Undefined if systemd does not tell in time.
 */
async function detectStopReason(clock: Clock, socketPath: string): Promise<StopReason | undefined> {
  if (isRestartMarked(socketPath, process.pid)) return 'restart';
  let state = '';
  const query = querySystemState(runHelper).then((result) => void (state = result));
  await resolvesWithin(clock, SYSTEMD_TIMEOUT, Promise.allSettled([query])); // systemctl may fail to start
  if (isShuttingDown(state)) return 'shutdown';
  return isSystemUp(state) ? 'restart' : undefined;
}

/**
 * Returns the engine's systemd unit, whose `guard` rejects requests to the engine while it is stopping or stopped.
 * Returns undefined unless systemd runs this host, and the engine is at Docker's own socket.
 */
function findEngineUnit(addr: string, clock: Clock, log: Log): SystemdEngineUnit | undefined {
  if (!hasSystemd() || !isDefaultDockerSocket(addr.replace('unix://', ''))) return undefined;
  return new SystemdEngineUnit({ addr, folder: '/run', run: runHelper, clock, log });
}

/**
 * Returns folders that are exclusive to this daemon, as its state directory is. With the default state directory they
 * are below /run, which is in memory, so no tmpfs needs to be mounted.
 */
function getRuntimeFolders(stateDir: string): { tasksDir: string; proxyDir: string } {
  if (stateDir === DEFAULT_STATE_DIR) return { tasksDir: '/run/swarm/tasks', proxyDir: '/run/swarm/proxy' };
  return { tasksDir: join(resolve(stateDir), 'run'), proxyDir: join(resolve(stateDir), 'run-proxy') };
}

function parseUnixPath(host: string): string {
  const path = /^unix:\/\/(\/.+)$/.exec(host)?.[1];
  if (!path) throw swarmError('INVALID_FIELD', { field: '--host', value: host, expected: 'unix:///absolute/path' });
  return path;
}

raiseConnectAttemptTimeout();
stopPoolingBuffers();
command.parseAsync().catch((error: unknown) => {
  process.stderr.write(`swarmd: ${error instanceof Error ? error.message : String(error)}\n`);
  process.exit(1);
});
