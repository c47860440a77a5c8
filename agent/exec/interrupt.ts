/**
 * Terminates a command that was executed in a container, with all its processes. Signals go to children before their
 * parents, in repeated rounds, so that no process is orphaned. An orphan would be adopted by the container's first
 * process. If that is PostgreSQL, it treats any child that was killed by a signal as a crash: it drops all connections,
 * and runs its recovery.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { constants } from 'node:os';
import { sleep, type Clock, type Millis } from '../../lib/clock.js';
import { tryCall } from '../../lib/errors.js';
import { ignoreSystemCodes } from '../../lib/system-errors.js';

type Signal = 'SIGTERM' | 'SIGKILL';

const ROUND_INTERVAL: Millis = 100;
/** Limits the rounds, since a shell loop starts a new child in each round. */
const ROUNDS_MAX = 50;

interface GroupMember {
  pid: number;
  parent: number;
  /** A bit for each signal that the process handles. */
  caughtMask: number;
}

/**
 * Terminates the command whose process id on the host is `pid`. Does nothing unless that process belongs to the
 * container, which it does not if the engine's processes are not visible on this host.
 */
export async function interruptCommand(clock: Clock, pid: number, containerId: string, signal: Signal): Promise<void> {
  if (pid > 1 && (await readFile(`/proc/${pid}/cgroup`, 'utf8')).includes(containerId))
    await interruptGroup(clock, pid, signal);
}

/** Terminates the process group whose first process is `leader`. A negative pid sends a signal to the whole group. */
export async function interruptGroup(clock: Clock, leader: number, signal: Signal): Promise<void> {
  const signalled = new Set<number>();
  const signalBit = 1 << (constants.signals[signal] - 1);
  for (let round = 0; round < ROUNDS_MAX; round++) {
    sendSignal(-leader, 'SIGSTOP'); // so that no process forks between the listing and its signal
    try {
      const members = listGroupMembers(leader);
      if (!members.some(({ parent }) => parent === leader)) return sendSignal(-leader, signal);
      const tree = members.filter(({ pid }) => pid === leader);
      for (const { pid, caughtMask } of tree) {
        const children = members.filter(({ parent }) => parent === pid);
        tree.push(...children);
        // Signal a parent only if it handles the signal: a shell with a trap waits for its child by itself.
        if (signalled.has(pid) || (children.length > 0 && !(caughtMask & signalBit))) continue;
        sendSignal(pid, signal);
        signalled.add(pid);
      }
    } finally {
      sendSignal(-leader, 'SIGCONT');
    }
    await sleep(clock, ROUND_INTERVAL);
  }
  sendSignal(-leader, signal);
}

/** Includes zombies, which their parents have yet to reap. See proc_pid_stat(5). */
function listGroupMembers(group: number): GroupMember[] {
  const pids = readdirSync('/proc').filter((name) => /^\d+$/.test(name));
  return pids.flatMap((pid) => {
    const stat = ignoreMissingProcess(() => readFileSync(`/proc/${pid}/stat`, 'utf8')) ?? '';
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    if (Number(fields[2]) !== group) return [];
    return { pid: Number(pid), parent: Number(fields[1]), caughtMask: Number(fields[31]) };
  });
}

const sendSignal = (pid: number, signal: NodeJS.Signals): void =>
  void ignoreMissingProcess(() => process.kill(pid, signal));

const ignoreMissingProcess = <T>(action: () => T): T | undefined =>
  tryCall(action, ignoreSystemCodes('ENOENT', 'ESRCH'));
