/**
 * Starts swarmd on this host for `swarm init`, `swarm join` and `swarm manager restore`, and restarts it. swarmd runs
 * as a systemd service, or else as a background process. `host` is the address of its control socket, as in `--host`.
 * `io.unitFolder` is undefined if this machine does not run systemd.
 */
import { spawn, type ChildProcess } from 'node:child_process';
import { closeSync, openSync, readFileSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { sleep } from '../lib/clock.js';
import { DEFAULT_ENGINE, findEngineInEnv } from '../engine/address.js';
import { getErrorMessage, swarmError } from '../lib/errors.js';
import { ensureFolder } from '../lib/files.js';
import { shellQuote } from '../lib/shell-quote.js';
import { listSetWebUiFlags, type WebUiFlags } from '../model/access/web-ui-flags.js';
import type { Io } from './app.js';
import {
  findBackgroundDaemon,
  getDaemonLogPath,
  stopForRestart,
  type BackgroundDaemon,
  type DaemonLaunchOptions,
} from './background-daemon.js';
import { formatFinding } from '../host/check.js';
import { isSocketListening, parseSocketPath } from './connect.js';
import {
  readJournalTail,
  getLogCommand,
  SLOW_NOTICE_MS,
  restartSystemdService,
  readRestartCount,
  findUnitBySocket,
  START_TIMEOUT_MS,
  startSystemdService,
  getUnitForStateDir,
  uninstallService,
  type DaemonIo,
  type FlagOverrides,
  type SwarmdUnit,
} from './system-service.js';
import { createWarning } from '../model/warnings/warning.js';
import { printWarning } from './render/warning.js';

export const DEFAULT_STATE_DIR = '/var/lib/swarm';
const PROBE_INTERVAL_MS = 50;
/** Probing the socket costs almost nothing. Querying systemd starts a process, which slows the daemon's start. */
const PROBES_PER_SYSTEMD_CHECK = 20;
const LOG_LINES_SHOWN = 15;

export interface DaemonStartOptions extends WebUiFlags {
  host: string;
  stateDir: string;
  /** Address of the container engine. By default, swarmd chooses the engine. */
  engine?: string;
  /** Address at which to serve the Docker API over the network. */
  api?: string;
  /** Names and addresses that clients of the API use for this host. */
  apiName?: string;
  /** Address at which to serve metrics for Prometheus. */
  metrics?: string;
  /**
   * The values of `--allow`: what tasks may do on this host beyond a plain container. A daemon that is already running
   * keeps its own setting.
   */
  allow: readonly string[];
  /** Whether to run swarmd as a systemd service, if this machine runs systemd. */
  service: boolean;
}

/**
 * Returns once a daemon responds at `options.host`, and starts one if needed, which outlives this process. Returns true
 * if it has started a daemon. Throws DAEMON_FAILED, ROOT_NEEDED.
 */
export async function ensureDaemon(io: Io, options: DaemonStartOptions): Promise<boolean> {
  const path = parseSocketPath(options.host);
  if (await isSocketListening(path)) {
    warnAboutIgnoredOptions(io, options);
    return false;
  }
  await ensureHostIsFit(io, options);
  try {
    if (options.service && io.unitFolder !== undefined) await startAsService(io, io.unitFolder, options);
    else await startInBackground(io, { ...options, flags: buildDaemonFlags(options), env: io.env });
    return true;
  } catch (error) {
    if (process.getuid?.() === 0) throw error;
    throw swarmError('ROOT_NEEDED', { why: getErrorMessage(error) }, { cause: error });
  }
}

/**
 * Warns about options that have no effect because the daemon is already running. For example, the daemon keeps running
 * with its old options after `swarm leave`.
 */
export function warnAboutIgnoredOptions(io: Io, options: DaemonStartOptions): void {
  const { stateDir, engine, api, apiName, metrics, allow } = options;
  const given = {
    '--state-dir': stateDir !== DEFAULT_STATE_DIR,
    '--engine': engine !== undefined,
    '--api': api !== undefined,
    '--api-name': apiName !== undefined,
    '--metrics': metrics !== undefined,
    '--allow': allow.length > 0,
  };
  const ignored = Object.entries(given).flatMap(([flag, isGiven]) => (isGiven ? [flag] : []));
  ignored.push(...listSetWebUiFlags(options).map(([flag]) => flag));
  if (ignored.length === 0) return;
  const flags = ignored.join(', ');
  printWarning(
    io,
    createWarning(
      'daemon_flags_unused',
      `swarmd is already running, so ${flags} had no effect. Change the options of its service, and restart it.`,
    ),
  );
}

/**
 * Checks the host. Prints a warning for each finding of the level 'poor'. Throws HOST_UNFIT for the level 'bad', which
 * means that a node cannot work there at all.
 */
async function ensureHostIsFit(io: Io, { engine, stateDir, host }: DaemonStartOptions): Promise<void> {
  const findings = await io.checkHost(
    engine ?? findEngineInEnv(io.env, parseSocketPath(host)) ?? DEFAULT_ENGINE,
    stateDir,
  );
  for (const finding of findings.filter(({ level }) => level === 'poor'))
    printWarning(io, createWarning('host_check_finding', formatFinding(finding)));
  const fatalProblems = findings
    .filter(({ level }) => level === 'bad')
    .map(({ subject, found }) => `${subject}: ${found}`);
  if (fatalProblems.length > 0) throw swarmError('HOST_UNFIT', { why: fatalProblems.join('; ') });
}

async function startAsService(io: Io, folder: string, options: DaemonStartOptions): Promise<void> {
  const unit = getUnitForStateDir(folder, options.stateDir, DEFAULT_STATE_DIR);
  // A systemd service does not inherit this command's environment, so pass the engine as a flag.
  const engine = options.engine ?? findEngineInEnv(io.env, parseSocketPath(options.host));
  const flags = buildDaemonFlags({ ...options, ...(engine === undefined ? {} : { engine }) });
  try {
    await startSystemdService(io, unit, [...io.swarmd, ...flags]);
    await waitForSystemdDaemon(io, unit, options.host);
  } catch (error) {
    await uninstallService(io, unit);
    throw error;
  }
  io.err(`swarmd now runs as a service and starts with this host: see "systemctl status ${shellQuote(unit.name)}".\n`);
}

/** Returns the systemd unit that `swarm` has written for the daemon at `host`. */
export const findDaemonUnit = ({ unitFolder }: Pick<Io, 'unitFolder'>, host: string): SwarmdUnit | undefined =>
  unitFolder === undefined ? undefined : findUnitBySocket(unitFolder, host);

/** Returns the sentence that tells the user how to give the daemon at `host` another flag. */
export function explainHowToAddFlag(io: Io, host: string, flag: string): string {
  if (!host.startsWith('unix://'))
    return `On a manager, add "${flag}" to the flags of swarmd, such as ExecStart in its unit, and run "swarm restart-daemon".`;
  const unit = findDaemonUnit(io, host);
  return unit
    ? `Add "${flag}" to ExecStart in ${unit.path}, and run "swarm restart-daemon".`
    : `Stop swarmd on this host, and start it with "${flag}" in addition to its other flags.`;
}

/** Whether `restartDaemon` knows how the daemon at `host` is started. */
export const canRestartDaemon = (io: Io, host: string): boolean =>
  (findDaemonUnit(io, host) ?? findBackgroundDaemon(host)) !== undefined;

/**
 * Replaces the daemon at `host` with the installed version, and returns once the new daemon responds. The flags stay
 * the same, except for the flags in `changed`, which get new values. `lastLaunch` says how to start a background daemon
 * that has already exited. Throws NO_SERVICE, DAEMON_FAILED.
 */
export async function restartDaemon(
  io: DaemonIo,
  host: string,
  { lastLaunch, changed = [] }: { lastLaunch?: DaemonLaunchOptions | undefined; changed?: FlagOverrides } = {},
): Promise<void> {
  // Look for a background daemon first, because the host may still have a unit from a swarm that it was in earlier.
  const daemon = findBackgroundDaemon(host);
  if (daemon) return restartInBackground(io, { ...daemon, flags: replaceFlags(daemon.flags, changed) });
  if (lastLaunch) return startInBackground(io, lastLaunch);
  const unit = findDaemonUnit(io, host);
  if (!unit) throw swarmError('NO_SERVICE', { host });
  await restartSystemdService(io, unit, io.swarmd, changed);
  await waitForSystemdDaemon(io, unit, host);
}

function replaceFlags(flags: readonly string[], changed: FlagOverrides): string[] {
  const isChanged = (arg = ''): boolean => changed.some(([flag]) => flag === arg);
  return [
    ...flags.filter((arg, index) => !isChanged(arg.split('=')[0]) && !isChanged(flags[index - 1])),
    ...changed.flat(),
  ];
}

async function restartInBackground(io: DaemonIo, daemon: BackgroundDaemon): Promise<void> {
  // Ignore signals while stopping: if Ctrl-C or a lost terminal ended this command between the stop and the start, the
  // host would have no daemon.
  const cancel = io.onStop(() => undefined);
  await stopForRestart(io, daemon).finally(cancel);
  try {
    await startInBackground(io, daemon);
  } catch (error) {
    io.err(`The old swarmd has ended. It ran as: swarmd ${daemon.flags.map(shellQuote).join(' ')}\n`);
    throw error;
  }
}

/**
 * Resolves when the unit's daemon responds. Throws DAEMON_FAILED after a timeout, or if systemd has to restart the
 * daemon.
 */
async function waitForSystemdDaemon(io: DaemonIo, unit: SwarmdUnit, host: string): Promise<void> {
  const path = parseSocketPath(host);
  const deadline = io.clock.monotonic() + START_TIMEOUT_MS;
  /**
   * How often systemd had restarted the unit at the first check. A higher count later means that the daemon has exited.
   */
  let initialRestarts: number | undefined;
  for (let probes = 1; !(await isSocketListening(path)); probes++) {
    await sleep(io.clock, PROBE_INTERVAL_MS);
    if (probes % PROBES_PER_SYSTEMD_CHECK !== 0) continue;
    const timeoutReason = io.clock.monotonic() > deadline ? describeStartTimeout(host) : undefined;
    const restarts = await readRestartCount(io, unit);
    initialRestarts ??= restarts;
    const failureReason = restarts === initialRestarts ? timeoutReason : 'it ends as soon as it is started';
    if (failureReason !== undefined) {
      const lines = `\n${await readJournalTail(io, unit)}`;
      throw swarmError('DAEMON_FAILED', { why: failureReason, log: getLogCommand(unit), lines });
    }
  }
}

const describeStartTimeout = (host: string): string =>
  `it does not answer at ${host} after ${START_TIMEOUT_MS / 1000} s`;

/** Starts swarmd as a background process. Its output goes to swarmd.log in its state directory. */
async function startInBackground(io: DaemonIo, options: DaemonLaunchOptions): Promise<void> {
  const path = parseSocketPath(options.host);
  const log = getDaemonLogPath(options.stateDir);
  const { child, logStart } = spawnDaemon(io, options, log);
  const exited = waitForExit(child);
  const startedAt = io.clock.monotonic();
  let hasPrintedNotice = false;
  let failureReason: string | undefined;
  void exited.then((description) => (failureReason = description));
  child.unref(); // the daemon outlives this process
  while (!(await isSocketListening(path))) {
    const waited = io.clock.monotonic() - startedAt;
    if (failureReason === undefined && waited > START_TIMEOUT_MS) failureReason = describeStartTimeout(options.host);
    if (failureReason !== undefined)
      throw swarmError('DAEMON_FAILED', { why: failureReason, log, lines: readLogTail(log, logStart) });
    if (!hasPrintedNotice && waited > SLOW_NOTICE_MS) {
      hasPrintedNotice = true;
      io.err(`swarmd has been started and does not answer yet: waiting for it. Its log is ${log}.\n`);
    }
    await Promise.race([exited, sleep(io.clock, PROBE_INTERVAL_MS)]);
  }
}

/** The order matters: `findBackgroundDaemon` recognizes a daemon by the first two flags. */
export function buildDaemonFlags(options: DaemonStartOptions): string[] {
  return ['--state-dir', resolve(options.stateDir), '--host', options.host, ...buildSettingFlags(options)];
}

/** Returns the flags that swarmd and `swarm start-daemon` have in common, except for --state-dir and --host. */
export function buildSettingFlags(options: DaemonStartOptions): string[] {
  const { engine, allow, api, apiName, metrics } = options;
  return [
    ...(engine === undefined ? [] : ['--engine', engine]),
    ...(allow.length === 0 ? [] : ['--allow', allow.join()]),
    ...(api === undefined ? [] : ['--api', api]),
    ...(apiName === undefined ? [] : ['--api-name', apiName]),
    ...(metrics === undefined ? [] : ['--metrics', metrics]),
    ...listSetWebUiFlags(options).flat(),
  ];
}

function spawnDaemon(
  io: DaemonIo,
  { stateDir, flags, env }: DaemonLaunchOptions,
  log: string,
): { child: ChildProcess; logStart: number } {
  ensureFolder(stateDir);
  try {
    const fd = openSync(log, 'a', 0o600);
    const logStart = statSync(log).size;
    const [program, ...args] = io.swarmd;
    const child = spawn(program, [...args, ...flags], {
      detached: true,
      stdio: ['ignore', fd, fd],
      cwd: '/',
      env,
    });
    closeSync(fd);
    return { child, logStart };
  } catch (error) {
    throw swarmError('DAEMON_FAILED', { why: getErrorMessage(error), log, lines: '' }, { cause: error });
  }
}

/** Resolves to a description of how the process exited, or why it could not start. */
function waitForExit(child: ChildProcess): Promise<string> {
  return new Promise((resolve) => {
    child.once('error', (error) => resolve(error.message));
    child.once('exit', (code, signal) =>
      resolve(signal === null ? `it ended with exit code ${code ?? 0}` : `it was ended by ${signal}`),
    );
  });
}

function readLogTail(log: string, from: number): string {
  const lines = readFileSync(log).subarray(from).toString().trimEnd().split('\n');
  return lines
    .slice(-LOG_LINES_SHOWN)
    .map((line) => `\n${line}`)
    .join('');
}
