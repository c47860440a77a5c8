/** Starts swarmd on this host for `swarm init`, `swarm join` and `swarm restore`, and restarts it. */
import { spawn, type ChildProcess } from 'node:child_process';
import { closeSync, openSync, readFileSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { sleep } from '../lib/clock.js';
import { DEFAULT_ENGINE, engineOf } from '../engine/address.js';
import { messageOf, swarmError } from '../lib/errors.js';
import { ensureFolder } from '../lib/files.js';
import { shellQuote } from '../lib/shell-quote.js';
import { givenPageFlags, type PageFlags } from '../model/access/page-flags.js';
import type { Io } from './app.js';
import { backgroundDaemonAt, logOf, stopForRestart, type BackgroundDaemon, type Launch } from './background-daemon.js';
import { inWords } from '../host/check.js';
import { answers, socketPath } from './connect.js';
import {
  lastWords,
  logCommand,
  NOTICE_MS,
  restartService,
  restartsOf,
  serviceAt,
  START_MS,
  startService,
  unitOf,
  withdrawService,
  type DaemonIo,
  type NewFlags,
  type Unit,
} from './system-service.js';

export const DEFAULT_STATE_DIR = '/var/lib/swarm';
const PROBE_MS = 50;
/** Probing the socket costs almost nothing. Querying systemd starts a process, which slows the daemon's start. */
const PROBES_PER_QUESTION = 20;
const LOG_LINES_SHOWN = 15;

export interface DaemonOptions extends PageFlags {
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
   * The opt-ins (`--allow`): what tasks may do on this host beyond a plain container. A daemon that is already running
   * keeps its own setting.
   */
  allow: readonly string[];
  /** Whether to run swarmd as a service, if systemd runs this host. */
  service: boolean;
}

/**
 * Returns once a daemon responds at `options.host`, and starts one if needed, which outlives this process. Returns true
 * if it has started a daemon. Throws DAEMON_FAILED, ROOT_NEEDED.
 */
export async function ensureDaemon(io: Io, options: DaemonOptions): Promise<boolean> {
  const path = socketPath(options.host);
  if (await answers(path)) {
    warnOfIgnored(io, options);
    return false;
  }
  await refuseUnfit(io, options);
  try {
    if (options.service && io.unitFolder !== undefined) await startAsService(io, io.unitFolder, options);
    else await startInBackground(io, { ...options, flags: daemonFlags(options), env: io.env });
    return true;
  } catch (error) {
    if (process.getuid?.() === 0) throw error;
    throw swarmError('ROOT_NEEDED', { why: messageOf(error) }, { cause: error });
  }
}

/**
 * Warns about options that have no effect because the daemon is already running. For example, the daemon keeps running
 * with its old options after `swarm leave`.
 */
export function warnOfIgnored(io: Io, options: DaemonOptions): void {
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
  ignored.push(...givenPageFlags(options).map(([flag]) => flag));
  if (ignored.length === 0) return;
  const flags = ignored.join(', ');
  io.err(
    `Warning: swarmd is already running, so ${flags} had no effect. Change the options of its service, and restart it.\n`,
  );
}

/** Warns about things that the host lacks. Throws HOST_UNFIT if a node cannot work there at all. */
async function refuseUnfit(io: Io, { engine, stateDir, host }: DaemonOptions): Promise<void> {
  const findings = await io.checkHost(engine ?? engineOf(io.env, socketPath(host)) ?? DEFAULT_ENGINE, stateDir);
  for (const finding of findings.filter(({ level }) => level === 'poor')) io.err(`Warning: ${inWords(finding)}\n`);
  const bad = findings.filter(({ level }) => level === 'bad').map(({ subject, found }) => `${subject}: ${found}`);
  if (bad.length > 0) throw swarmError('HOST_UNFIT', { why: bad.join('; ') });
}

async function startAsService(io: Io, folder: string, options: DaemonOptions): Promise<void> {
  const unit = unitOf(folder, options.stateDir, DEFAULT_STATE_DIR);
  // A systemd service does not inherit this command's environment, so pass the engine as a flag.
  const engine = options.engine ?? engineOf(io.env, socketPath(options.host));
  const flags = daemonFlags({ ...options, ...(engine === undefined ? {} : { engine }) });
  try {
    await startService(io, unit, [...io.swarmd, ...flags]);
    await untilServes(io, unit, options.host);
  } catch (error) {
    await withdrawService(io, unit);
    throw error;
  }
  io.err(`swarmd now runs as a service and starts with this host: see "systemctl status ${shellQuote(unit.name)}".\n`);
}

/** Returns the systemd unit that `swarm` has written for the daemon at `host`. */
export const unitAt = ({ unitFolder }: Pick<Io, 'unitFolder'>, host: string): Unit | undefined =>
  unitFolder === undefined ? undefined : serviceAt(unitFolder, host);

/** Returns the sentence that tells the user how to give the daemon at `host` another flag. */
export function howToAddFlag(io: Io, host: string, flag: string): string {
  if (!host.startsWith('unix://'))
    return `On a manager, add "${flag}" to the flags of swarmd, such as ExecStart in its unit, and run "swarm restart-daemon".`;
  const unit = unitAt(io, host);
  return unit
    ? `Add "${flag}" to ExecStart in ${unit.path}, and run "swarm restart-daemon".`
    : `Stop swarmd on this host, and start it with "${flag}" in addition to its other flags.`;
}

/** Whether `restartDaemon` knows how the daemon at `host` is started. */
export const canRestartDaemon = (io: Io, host: string): boolean =>
  (unitAt(io, host) ?? backgroundDaemonAt(host)) !== undefined;

/**
 * Replaces the daemon at `host` with the installed version, and returns once the new daemon responds. The flags stay
 * the same, except for `changed`. `lastLaunch` says how to start a background daemon that has already exited. Throws
 * NO_SERVICE, DAEMON_FAILED.
 */
export async function restartDaemon(
  io: DaemonIo,
  host: string,
  { last, changed = [] }: { last?: Launch | undefined; changed?: NewFlags } = {},
): Promise<void> {
  // Look for a background daemon first, because the host may still have a unit from an earlier membership.
  const daemon = backgroundDaemonAt(host);
  if (daemon) return restartInBackground(io, { ...daemon, flags: withFlags(daemon.flags, changed) });
  if (last) return startInBackground(io, last);
  const unit = unitAt(io, host);
  if (!unit) throw swarmError('NO_SERVICE', { host });
  await restartService(io, unit, io.swarmd, changed);
  await untilServes(io, unit, host);
}

function withFlags(flags: readonly string[], changed: NewFlags): string[] {
  const isChanged = (word = ''): boolean => changed.some(([flag]) => flag === word);
  return [
    ...flags.filter((word, at) => !isChanged(word.split('=')[0]) && !isChanged(flags[at - 1])),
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
async function untilServes(io: DaemonIo, unit: Unit, host: string): Promise<void> {
  const path = socketPath(host);
  const deadline = io.clock.monotonic() + START_MS;
  let atFirst: number | undefined;
  for (let probes = 1; !(await answers(path)); probes++) {
    await sleep(io.clock, PROBE_MS);
    if (probes % PROBES_PER_QUESTION !== 0) continue;
    const late = io.clock.monotonic() > deadline ? silent(host) : undefined;
    const restarts = await restartsOf(io, unit);
    atFirst ??= restarts;
    const why = restarts === atFirst ? late : 'it ends as soon as it is started';
    if (why !== undefined) {
      const lines = `\n${await lastWords(io, unit)}`;
      throw swarmError('DAEMON_FAILED', { why, log: logCommand(unit), lines });
    }
  }
}

const silent = (host: string): string => `it does not answer at ${host} after ${START_MS / 1000} s`;

/** Starts swarmd as a background process. Its output goes to swarmd.log in its state directory. */
async function startInBackground(io: DaemonIo, options: Launch): Promise<void> {
  const path = socketPath(options.host);
  const log = logOf(options.stateDir);
  const { child, logStart } = launch(io, options, log);
  const ended = endOf(child);
  const startedAt = io.clock.monotonic();
  let isNoticed = false;
  let why: string | undefined;
  void ended.then((how) => (why = how));
  child.unref(); // the daemon outlives this process
  while (!(await answers(path))) {
    const waited = io.clock.monotonic() - startedAt;
    if (why === undefined && waited > START_MS) why = silent(options.host);
    if (why !== undefined) throw swarmError('DAEMON_FAILED', { why, log, lines: lastLines(log, logStart) });
    if (!isNoticed && waited > NOTICE_MS) {
      isNoticed = true;
      io.err(`swarmd has been started and does not answer yet: waiting for it. Its log is ${log}.\n`);
    }
    await Promise.race([ended, sleep(io.clock, PROBE_MS)]);
  }
}

/** The order matters: `findBackgroundDaemon` recognizes a daemon by the first two flags. */
function daemonFlags(options: DaemonOptions): string[] {
  return ['--state-dir', resolve(options.stateDir), '--host', options.host, ...settingFlags(options)];
}

/** Returns the flags that swarmd and `swarm start-daemon` have in common, except for --state-dir and --host. */
export function settingFlags(options: DaemonOptions): string[] {
  const { engine, allow, api, apiName, metrics } = options;
  return [
    ...(engine === undefined ? [] : ['--engine', engine]),
    ...(allow.length === 0 ? [] : ['--allow', allow.join()]),
    ...(api === undefined ? [] : ['--api', api]),
    ...(apiName === undefined ? [] : ['--api-name', apiName]),
    ...(metrics === undefined ? [] : ['--metrics', metrics]),
    ...givenPageFlags(options).flat(),
  ];
}

function launch(
  io: DaemonIo,
  { stateDir, flags, env }: Launch,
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
    throw swarmError('DAEMON_FAILED', { why: messageOf(error), log, lines: '' }, { cause: error });
  }
}

/** Resolves to a description of how the process exited, or why it could not start. */
function endOf(child: ChildProcess): Promise<string> {
  return new Promise((resolve) => {
    child.once('error', (error) => resolve(error.message));
    child.once('exit', (code, signal) =>
      resolve(signal === null ? `it ended with exit code ${code ?? 0}` : `it was ended by ${signal}`),
    );
  });
}

function lastLines(log: string, from: number): string {
  const lines = readFileSync(log).subarray(from).toString().trimEnd().split('\n');
  return lines
    .slice(-LOG_LINES_SHOWN)
    .map((line) => `\n${line}`)
    .join('');
}
