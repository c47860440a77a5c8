/** Finds and stops a swarmd that `swarm init`, `swarm join` or `swarm restore` has started in the background. */
import { readdirSync, readFileSync, readlinkSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { sleep, type Millis } from '../lib/clock.js';
import { markRestart } from '../host/restart-mark.js';
import { trySystemCall } from '../lib/system-errors.js';
import type { Io } from './app.js';
import { socketPath } from './connect.js';
import { NOTICE_MS, type DaemonIo } from './system-service.js';

/** The same as systemd's default timeout for stopping a service. */
const STOP_MS: Millis = 90_000;
const PROBE_MS: Millis = 50;

export interface Launch {
  host: string;
  stateDir: string;
  /** All flags of the daemon, including `--host` and `--state-dir`. */
  flags: readonly string[];
  env: Io['env'];
}

export interface BackgroundDaemon extends Launch {
  pid: number;
  /** Path of the daemon's main script. */
  program: string;
}

export const logOf = (stateDir: string): string => join(stateDir, 'swarmd.log');

/**
 * Finds the daemon that listens at `host`. Searches /proc, so it does not matter which version started the daemon.
 * Ignores a daemon that does not write to the log in its state directory: something else has started that daemon.
 */
export function backgroundDaemonAt(host: string): BackgroundDaemon | undefined {
  for (const pid of readdirSync('/proc').map(Number).filter(Number.isInteger)) {
    // A process may exit at any time, and other users' processes cannot be read.
    const daemon = trySystemCall(
      () => asDaemon(pid, host),
      () => undefined,
    );
    if (daemon) return daemon;
  }
  return undefined;
}

function asDaemon(pid: number, host: string): BackgroundDaemon | undefined {
  const words = wordsOf(pid, 'cmdline');
  const at = words.findIndex((word) => word.endsWith('/node/main.js'));
  const flags = words.slice(at + 1);
  const [first, stateDir = '', second, itsHost] = flags;
  if (first !== '--state-dir' || second !== '--host' || itsHost !== host || !isOwn(pid)) return undefined;
  // The path has a suffix if the log was renamed or deleted.
  if (!readlinkSync(`/proc/${pid}/fd/2`).startsWith(logOf(realpathSync(stateDir)))) return undefined;
  const variables = wordsOf(pid, 'environ').map((word) => word.split(/=(.*)/s, 2) as [string, string]);
  return { pid, program: words[at] ?? '', host, stateDir, flags, env: Object.fromEntries(variables) };
}

/**
 * Whether this user has started the process on this host, as a session leader. Other users and containers can give a
 * process any arguments and environment, which must never be reused to start a daemon.
 */
function isOwn(pid: number): boolean {
  const field = (of: number | 'self', name: string): string | undefined =>
    new RegExp(`^${name}:\\s+(\\d+)`, 'm').exec(readFileSync(`/proc/${of}/status`, 'utf8'))?.[1];
  return (
    field(pid, 'Uid') === field('self', 'Uid') &&
    field(pid, 'NSsid') === String(pid) &&
    readlinkSync(`/proc/${pid}/ns/mnt`) === readlinkSync('/proc/self/ns/mnt')
  );
}

const wordsOf = (pid: number, file: 'cmdline' | 'environ'): string[] =>
  readFileSync(`/proc/${pid}/${file}`, 'utf8').split('\0').slice(0, -1);

/** A process that has exited has an empty command line, even while it is a zombie. */
const isRunning = (pid: number): boolean =>
  trySystemCall(
    () => wordsOf(pid, 'cmdline').length > 0,
    () => false,
  );

/**
 * Stops the daemon, and resolves when it has exited. The daemon tells the managers that it is only restarting, so that
 * its tasks stay on this node.
 */
export async function stopForRestart(io: DaemonIo, { pid, host }: BackgroundDaemon): Promise<void> {
  const signal = (name: NodeJS.Signals): void => {
    if (isRunning(pid)) process.kill(pid, name);
  };
  const endsWithin = async (ms: Millis): Promise<boolean> => {
    const deadline = io.clock.monotonic() + ms;
    while (isRunning(pid) && io.clock.monotonic() < deadline) await sleep(io.clock, PROBE_MS);
    return !isRunning(pid);
  };
  const unmark = markRestart(socketPath(host), pid);
  try {
    signal('SIGTERM');
    if (await endsWithin(NOTICE_MS)) return;
    io.err(`swarmd has not stopped yet: waiting for it. It is killed after ${STOP_MS / 1000} s.\n`);
    if (await endsWithin(STOP_MS - NOTICE_MS)) return;
    signal('SIGKILL');
    await endsWithin(STOP_MS); // otherwise the next daemon reports that the state is in use
  } finally {
    unmark();
  }
}
