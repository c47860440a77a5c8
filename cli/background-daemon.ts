/**
 * Finds and stops a swarmd that `swarm init`, `swarm join` or `swarm manager restore` has started in the background.
 */
import { readdirSync, readFileSync, readlinkSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { sleep, type Millis } from '../lib/clock.js';
import { markRestart } from '../host/restart-mark.js';
import { trySystemCall } from '../lib/system-errors.js';
import type { Io } from './app.js';
import { parseSocketPath } from './connect.js';
import { SLOW_NOTICE_MS, type DaemonIo } from './system-service.js';

/** The same as systemd's default timeout for stopping a service. */
const STOP_TIMEOUT_MS: Millis = 90_000;
const POLL_INTERVAL_MS: Millis = 50;

export interface DaemonLaunchOptions {
  host: string;
  stateDir: string;
  /** All flags of the daemon, including `--host` and `--state-dir`. */
  flags: readonly string[];
  env: Io['env'];
}

export interface BackgroundDaemon extends DaemonLaunchOptions {
  pid: number;
  /** Path of the daemon's main script. */
  program: string;
}

export const getDaemonLogPath = (stateDir: string): string => join(stateDir, 'swarmd.log');

/**
 * Finds the daemon that listens at `host`. Searches /proc, so it does not matter which version started the daemon.
 * Ignores a daemon that does not write to the log in its state directory: something else has started that daemon.
 */
export function findBackgroundDaemon(host: string): BackgroundDaemon | undefined {
  for (const pid of readdirSync('/proc').map(Number).filter(Number.isInteger)) {
    // A process may exit at any time, and other users' processes cannot be read.
    const daemon = trySystemCall(
      () => inspectProcess(pid, host),
      () => undefined,
    );
    if (daemon) return daemon;
  }
  return undefined;
}

/**
 * Returns the process as a daemon if it is a background swarmd at `host`. The CLI always starts swarmd as
 * `…/node/main.js --state-dir DIR --host HOST …`.
 */
function inspectProcess(pid: number, host: string): BackgroundDaemon | undefined {
  const argv = readProcStrings(pid, 'cmdline');
  const mainIndex = argv.findIndex((entry) => entry.endsWith('/node/main.js'));
  const flags = argv.slice(mainIndex + 1);
  const [stateDirFlag, stateDir = '', hostFlag, daemonHost] = flags;
  if (stateDirFlag !== '--state-dir' || hostFlag !== '--host' || daemonHost !== host || !isOwnProcess(pid))
    return undefined;
  // File descriptor 2 (stderr) must be the log. Its path has a suffix if the log was renamed or deleted.
  if (!readlinkSync(`/proc/${pid}/fd/2`).startsWith(getDaemonLogPath(realpathSync(stateDir)))) return undefined;
  const variables = readProcStrings(pid, 'environ').map((entry) => entry.split(/=(.*)/s, 2) as [string, string]);
  return { pid, program: argv[mainIndex] ?? '', host, stateDir, flags, env: Object.fromEntries(variables) };
}

/**
 * Whether this user has started the process on this host, as a session leader. Other users and containers can give a
 * process any arguments and environment, which must never be reused to start a daemon.
 */
function isOwnProcess(pid: number): boolean {
  const readStatusField = (processId: number | 'self', name: string): string | undefined =>
    new RegExp(`^${name}:\\s+(\\d+)`, 'm').exec(readFileSync(`/proc/${processId}/status`, 'utf8'))?.[1];
  return (
    readStatusField(pid, 'Uid') === readStatusField('self', 'Uid') &&
    readStatusField(pid, 'NSsid') === String(pid) &&
    readlinkSync(`/proc/${pid}/ns/mnt`) === readlinkSync('/proc/self/ns/mnt')
  );
}

const readProcStrings = (pid: number, file: 'cmdline' | 'environ'): string[] =>
  readFileSync(`/proc/${pid}/${file}`, 'utf8').split('\0').slice(0, -1);

/** A process that has exited has an empty command line, even while it is a zombie. */
const isRunning = (pid: number): boolean =>
  trySystemCall(
    () => readProcStrings(pid, 'cmdline').length > 0,
    () => false,
  );

/**
 * Stops the daemon, and resolves when it has exited. The daemon tells the managers that it is only restarting, so that
 * its tasks stay on this node.
 */
export async function stopForRestart(io: DaemonIo, { pid, host }: BackgroundDaemon): Promise<void> {
  const sendSignal = (name: NodeJS.Signals): void => {
    if (isRunning(pid)) process.kill(pid, name);
  };
  const waitForExit = async (ms: Millis): Promise<boolean> => {
    const deadline = io.clock.monotonic() + ms;
    while (isRunning(pid) && io.clock.monotonic() < deadline) await sleep(io.clock, POLL_INTERVAL_MS);
    return !isRunning(pid);
  };
  /** Leaves a file beside the daemon's socket, which tells the daemon that this stop is a restart. */
  const removeRestartNotice = markRestart(parseSocketPath(host), pid);
  try {
    sendSignal('SIGTERM');
    if (await waitForExit(SLOW_NOTICE_MS)) return;
    io.err(`swarmd has not stopped yet: waiting for it. It is killed after ${STOP_TIMEOUT_MS / 1000} s.\n`);
    if (await waitForExit(STOP_TIMEOUT_MS - SLOW_NOTICE_MS)) return;
    sendSignal('SIGKILL');
    await waitForExit(STOP_TIMEOUT_MS); // otherwise the next daemon reports that the state is in use
  } finally {
    removeRestartNotice();
  }
}
