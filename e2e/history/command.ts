/** Runs `swarm` on a host as the operator does. */
import type { ChildProcess } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { exitCodes } from '../../cli/exit-codes.js';
import { PROJECT_ROOT, type Invocation, type Outcome } from '../../history/backend.js';
import { getErrorMessage } from '../../lib/errors.js';
import type { Lab } from '../lab/lab.js';
import { hasErrno, processTimes } from '../lab/processes.js';

/** How long a command may take to end after Ctrl-C. */
const KILL_AFTER_MS = 10_000;
/** More than any command asks. */
const ANSWERS = 100;
/** The exit code does not tell a lost manager from a refusal. */
const LOST_MANAGER =
  /^Error: .*(Cannot connect to swarmd|no answer from swarmd|swarmd has exited|may or may not have been|does not have a leader|no leader after|manager is stopping|is not the leader|cannot reach (unix:|\S+:2377))/m;

export async function runSwarm(lab: Lab, invocation: Invocation): Promise<Outcome> {
  const { host, args, files, answer, onOutput, timeout } = invocation;
  let child: ChildProcess;
  try {
    await writeFiles(join(lab.getRoot(host), PROJECT_ROOT), files);
    child = lab.start(host, ['env', '-C', PROJECT_ROOT, 'swarm', ...args]);
  } catch (error) {
    onOutput(`cannot run a command on ${host}: ${getErrorMessage(error)}\n`);
    return 'failed';
  }
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream?.setEncoding('utf8').on('data', (text: string) => {
      output += text;
      onOutput(text);
    });
  }
  child.stdin?.on('error', (error) => {
    if (!hasErrno(error, 'EPIPE', 'ECONNRESET')) throw error; // most commands ask nothing
  });
  child.stdin?.end(`${answer}\n`.repeat(ANSWERS));

  let wasInterrupted = false;
  const interrupt = (signal: NodeJS.Signals): void => {
    wasInterrupted = true;
    signalCommand(child, signal);
  };
  const timers = [setTimeout(interrupt, timeout, 'SIGINT'), setTimeout(interrupt, timeout + KILL_AFTER_MS, 'SIGKILL')];
  const code = await new Promise<number | null>((resolve, reject) => {
    child.once('close', resolve).once('error', reject);
  }).finally(() => timers.forEach(clearTimeout));

  if (wasInterrupted || code === null || code >= exitCodes.broken) return 'unknown';
  if (code === exitCodes.done || code === exitCodes.awaitsPromotion) return 'ok';
  return LOST_MANAGER.test(output) ? 'unknown' : 'failed';
}

/** The files are synced, since the operator's own losses are not under test. */
async function writeFiles(folder: string, files: Invocation['files']): Promise<void> {
  for (const [name, content] of Object.entries(files)) {
    await mkdir(dirname(join(folder, name)), { recursive: true });
    await writeFile(join(folder, name), content, { flush: true });
  }
}

/** `nsenter` runs the command as its child, and passes no signal on. */
function signalCommand(nsenter: ChildProcess, signal: NodeJS.Signals): void {
  if (nsenter.exitCode !== null || nsenter.signalCode !== null) return;
  const pid = readdirSync('/proc').find(
    (name) => /^\d+$/.test(name) && processTimes(`/proc/${name}`)?.parent === nsenter.pid,
  );
  try {
    if (pid === undefined) nsenter.kill(signal);
    else process.kill(Number(pid), signal);
  } catch (error) {
    if (!hasErrno(error, 'ESRCH')) throw error;
  }
}
