/**
 * Runs a backup's commands in the containers of tasks: the user's `before` and `after` hooks, and commands that print a
 * dump.
 */
import { Readable } from 'node:stream';
import { swarmError, type SwarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { formatMillis } from '../../lib/units.js';
import { inTime } from '../../lib/within.js';
import type { ContainerCommand } from '../../model/volume/calls/backup.js';
import type { RequestOf, ResultOf } from '../../model/volume/calls/calls.js';
import type { BackupDeps } from './deps.js';
import { execute, executeToEnd, type Exec, type Source } from '../exec/exec.js';
import { interruptCommand } from '../exec/interrupt.js';

type Role = 'before' | 'after' | 'dump' | 'load' | 'ready' | 'base' | 'archive';

const failed = (role: Role, how: string): SwarmError => swarmError('BACKUP_COMMAND_FAILED', { role, how });

export const exitFailure =
  (role: Role): Exec['failure'] =>
  (code, said) =>
    failed(role, `ended with exit code ${code}${said === '' ? '' : `: ${said}`}`);

/** Throws BACKUP_COMMAND_FAILED unless the command is for a container of this node's tasks. */
export function checkIsTasks({ isTasks }: BackupDeps, role: Role, command: ContainerCommand | undefined): void {
  if (command && !isTasks(command.containerId)) throw failed(role, 'cannot run: its task no longer runs on this node');
}

export async function runHook(
  deps: BackupDeps,
  role: Role,
  hook: ContainerCommand,
  signal?: AbortSignal,
): Promise<void> {
  const ms = limits.backup_hook_ms;
  const late = (): SwarmError => failed(role, `has not ended within ${formatMillis(ms)}`);
  await inTime(deps.clock, { ms, late, signal }, (signal) => executeToEnd(deps, inTask(deps, role, hook), signal));
}

const sourceOf =
  (text: string): Source =>
  () =>
    Readable.from([Buffer.from(text)]);

/**
 * Streams the output of a command that prints a backup. The stream throws instead of ending if the command fails or
 * prints nothing.
 */
export const outputOf = (
  deps: BackupDeps,
  role: Role,
  { input, ...command }: ContainerCommand & { input?: string },
): Source =>
  async function* (signal) {
    let isEmpty = true;
    const exec = { ...inTask(deps, role, command), ...(input && { input: sourceOf(input) }) };
    for await (const data of execute(deps, exec, signal)) {
      isEmpty = false;
      yield data;
    }
    if (isEmpty) throw failed(role, 'has printed nothing. It must write the data to its standard output');
  };

/**
 * Runs a command for the WAL archive, and returns its exit code and output. The leader decides whether the command has
 * failed.
 */
export async function answerOf(
  deps: BackupDeps,
  { input: text, ...command }: RequestOf<'archive-command'>,
  signal: AbortSignal,
): Promise<ResultOf<'archive-command'>> {
  let ended: ResultOf<'archive-command'> | undefined;
  const failure: Exec['failure'] = (code, output) => {
    ended = { code, output };
    return exitFailure('archive')(code, output);
  };
  const input = sourceOf(text);
  try {
    return {
      code: 0,
      output: await executeToEnd(deps, { ...inTask(deps, 'archive', command), input, failure }, signal),
    };
  } catch (error) {
    if (!ended) throw error;
    return ended;
  }
}

function inTask(deps: BackupDeps, role: Role, { containerId, command }: ContainerCommand): Exec {
  checkIsTasks(deps, role, { containerId, command });
  // Terminate an interrupted command, since a dump that nobody reads may keep holding locks in its database.
  const interrupt = (pid: number): Promise<void> => interruptCommand(deps.clock, pid, containerId, 'SIGTERM');
  return { containerId, command, name: role, failure: exitFailure(role), interrupt };
}
