/** `swarmd`: parses flags, runs one Daemon, handles signals. Only this file reads the environment or calls `exit`. */
import { readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { setDefaultHighWaterMark } from 'node:stream';
import { Command, Option } from 'commander';
import type { StopReason } from '../agent/agent.js';
import { SystemCommands } from '../agent/network/commands.js';
import { KernelMeter } from '../agent/usage/kernel-meter.js';
import { DockerEngine } from '../agent/engine/docker.js';
import { EngineInfoCache } from '../agent/engine/info-cache.js';
import { SystemdUnit } from '../agent/engine/systemd-unit.js';
import { checkHost } from '../host/check.js';
import { hostView } from '../host/view.js';
import { runHelper } from '../host/run-program.js';
import { SystemClock, type Clock } from '../lib/clock.js';
import { isDockersSocket } from '../engine/docker-socket.js';
import { avoidEngineSocket, DEFAULT_ENGINE, dockerSocketOf, engineOf, readOnlySocketOf } from '../engine/address.js';
import { messageOf, SwarmError, swarmError } from '../lib/errors.js';
import { waitForFarHosts } from '../lib/far-hosts.js';
import { ensureFolder } from '../lib/files.js';
import { limits } from '../lib/limits.js';
import { createLog, LOG_LEVELS, type Log, type LogLevel } from '../lib/log.js';
import { stopPoolingBuffers } from '../lib/own-buffers.js';
import { SystemRandom } from '../lib/random.js';
import { isRestartMarked } from '../host/restart-mark.js';
import { hasSystemd, isShuttingDown, staysUp, SYSTEMD_ANSWER, systemState } from '../lib/systemd.js';
import { BUILD } from '../lib/version.js';
import { PAGE_FLAGS, pageSettingsOf, type PageFlags } from '../model/access/page-flags.js';
import { ALLOW_HELP, parseAllow, type OptIn } from '../model/service/opt-ins.js';
import { checkApiName, parseListenAddr, parseNames, type HostPort } from '../proto/rpc/address.js';
import { interfaceAddresses } from './address/interfaces.js';
import { Daemon } from './daemon.js';
import { shortcomingsOf } from './host-faults.js';
import { LOG_NAME, ownLog } from './own-log.js';
import { updateOwnUnit } from './own-unit.js';
import { resolvesWithin } from '../lib/within.js';
import { PRIORITY, setOwnPriority } from './priority.js';

interface Flags extends PageFlags {
  stateDir: string;
  host: string;
  engine?: string;
  allow: OptIn[];
  api?: HostPort;
  apiName?: string[];
  metrics?: HostPort;
  logLevel: LogLevel;
}

const DEFAULT_STATE_DIR = '/var/lib/swarm';

const API_HELP =
  'also serve the Docker API at this address, such as 0.0.0.0:2376, with certificates from "swarm api cert"';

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
  .addOption(new Option('--allow <list>', ALLOW_HELP).argParser(parseAllow).default([], 'nothing'))
  .addOption(
    new Option('--api <addr>', API_HELP).argParser((text) =>
      parseListenAddr(text.replace(/^tcp:\/\//, ''), '--api', 2376),
    ),
  )
  .addOption(new Option('--api-name <list>', API_NAME_HELP).argParser((text) => parseNames(text, '--api-name')))
  .addOption(new Option('--metrics <addr>', METRICS_HELP).argParser((text) => parseListenAddr(text, '--metrics', 9323)))
  .addOption(new Option('--log-level <level>', 'lowest level to log').choices(LOG_LEVELS).default('info'))
  .allowExcessArguments(false)
  .action(run);
for (const { flag, value, says } of Object.values(PAGE_FLAGS)) command.option(`${flag} <${value}>`, says);

/** Exits with 0 after SIGTERM or SIGINT, and with 1 if it cannot start or continue. */
async function run(flags: Flags): Promise<void> {
  checkApiName(flags.apiName?.join(), flags.api !== undefined);
  const page = pageSettingsOf(flags);
  ensureFolder(flags.stateDir);
  const log = createLog(flags.logLevel, ownLog(join(flags.stateDir, LOG_NAME), 2));
  const die = (error: unknown): never => {
    log.fatal({ err: error, ...(error instanceof SwarmError ? { code: error.code } : {}) }, 'swarmd ends');
    process.exit(1);
  };
  process.on('uncaughtException', die);
  process.on('unhandledRejection', die);

  setDefaultHighWaterMark(false, limits.stream_buffer_bytes);
  try {
    setOwnPriority(PRIORITY);
  } catch (error) {
    log.info({ err: messageOf(error) }, 'swarmd keeps its usual priority'); // lacks the permission
  }
  const socketPath = unixPath(flags.host);
  const engine = flags.engine ?? engineOf(process.env, socketPath) ?? DEFAULT_ENGINE;
  ensureFolder(dirname(socketPath), 0o755);
  avoidEngineSocket(engine, socketPath);
  process.umask(0o077); // files are private to root from here on, even in another user's folder
  const clock = new SystemClock();
  const unit = findEngineUnit(engine, clock, log);
  const daemon = await Daemon.start({
    stateDir: flags.stateDir,
    socketPath,
    dockerApi: {
      engine,
      socket: dockerSocketOf(socketPath),
      readOnlySocket: readOnlySocketOf(socketPath),
      ...(flags.api && { at: flags.api }),
      ...(flags.apiName && { names: flags.apiName }),
    },
    ...(flags.metrics && { metricsAt: flags.metrics }),
    page,
    engine: new DockerEngine({
      addr: engine,
      clock,
      unit,
      infoCache: new EngineInfoCache(`${socketPath}.engine`, clock),
    }),
    ...memoryFolders(flags.stateDir),
    allowed: flags.allow,
    commands: new SystemCommands({ clock }),
    meter: new KernelMeter(clock),
    shortcomings: async () => {
      const view = hostView(runHelper, engine);
      const askEngine = async (path: string): Promise<unknown> => {
        await unit?.guard();
        return view.askEngine(path);
      };
      const findings = await checkHost({ ...view, askEngine }, flags.stateDir);
      return shortcomingsOf(findings);
    },
    interfaces: interfaceAddresses,
    version: BUILD,
    clock,
    random: new SystemRandom(),
    log,
    onFatal: die,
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
    void whyStopped(clock, socketPath)
      .then((reason) => daemon.stop(reason))
      .then(() => process.exit(0), die);
  };
  process.on('SIGTERM', stop);
  process.on('SIGINT', stop);

  if (!hasSystemd()) return;
  try {
    await updateOwnUnit({ cgroups: readFileSync('/proc/self/cgroup', 'utf8'), pid: process.pid, run: runHelper, log });
  } catch (error) {
    log.warn({ err: messageOf(error) }, 'cannot add resource settings to the unit');
  }
}

/** Finds out whether only the daemon restarts, or the host shuts down. Undefined if systemd does not tell in time. */
async function whyStopped(clock: Clock, socketPath: string): Promise<StopReason | undefined> {
  if (isRestartMarked(socketPath, process.pid)) return 'restart';
  let state = '';
  const asked = systemState(runHelper).then((answer) => void (state = answer));
  await resolvesWithin(clock, SYSTEMD_ANSWER, Promise.allSettled([asked])); // systemctl may fail to start
  if (isShuttingDown(state)) return 'shutdown';
  return staysUp(state) ? 'restart' : undefined;
}

/** Returns undefined unless systemd runs this host, and the engine is at Docker's own socket. */
function findEngineUnit(addr: string, clock: Clock, log: Log): SystemdUnit | undefined {
  if (!hasSystemd() || !isDockersSocket(addr.replace('unix://', ''))) return undefined;
  return new SystemdUnit({ addr, folder: '/run', run: runHelper, clock, log });
}

/**
 * Returns folders that are exclusive to this daemon, as its state directory is. With the default state directory they
 * are below /run, which is in memory, so no tmpfs needs to be mounted.
 */
function memoryFolders(stateDir: string): { tasksDir: string; proxyDir: string } {
  if (stateDir === DEFAULT_STATE_DIR) return { tasksDir: '/run/swarm/tasks', proxyDir: '/run/swarm/proxy' };
  return { tasksDir: join(resolve(stateDir), 'run'), proxyDir: join(resolve(stateDir), 'run-proxy') };
}

function unixPath(host: string): string {
  const path = /^unix:\/\/(\/.+)$/.exec(host)?.[1];
  if (!path) throw swarmError('INVALID_FIELD', { field: '--host', value: host, expected: 'unix:///absolute/path' });
  return path;
}

waitForFarHosts();
stopPoolingBuffers();
command.parseAsync().catch((error: unknown) => {
  process.stderr.write(`swarmd: ${error instanceof Error ? error.message : String(error)}\n`);
  process.exit(1);
});
