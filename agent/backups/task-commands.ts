/**
 * Runs a backup's commands in the containers of tasks: the user's `before` and `after` hooks, and commands that print a
 * dump.
 */
import { Readable } from 'node:stream';
import type { Millis } from '../../lib/clock.js';
import { swarmError, type SwarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { formatMillis } from '../../lib/units.js';
import { runWithTimeout } from '../../lib/timeout.js';
import type { ContainerExecRequest } from '../../model/volume/calls/backup.js';
import type { NodeCallRequest, NodeCallResult } from '../../model/volume/calls/calls.js';
import type { BackupDeps } from './deps.js';
import { streamExec, runExec, type ExecRequest, type ByteSource } from '../exec/exec.js';
import { interruptCommand } from '../exec/interrupt.js';

/**
 * What a command is for, as error messages name it. `before` and `after` are the hooks. `dump` prints a dump, and
 * `load` reads one back. `ready` checks whether the database is ready. `base` prints a PostgreSQL base backup, and
 * `archive` is a command for PostgreSQL's WAL archiving.
 */
type CommandPurpose = 'before' | 'after' | 'dump' | 'load' | 'ready' | 'base' | 'archive';

const createCommandError = (role: CommandPurpose, how: string): SwarmError =>
  swarmError('BACKUP_COMMAND_FAILED', { role, how });

/** Returns the function that builds the error for a command with a non-zero exit code. */
export const createExitHandler =
  (role: CommandPurpose): ExecRequest['failure'] =>
  (code, stderr) =>
    createCommandError(role, `ended with exit code ${code}${stderr === '' ? '' : `: ${stderr}`}`);

/** Throws BACKUP_COMMAND_FAILED unless the command is for a container of this node's tasks. */
export function assertTaskContainer(
  { isTaskContainer }: BackupDeps,
  role: CommandPurpose,
  command: ContainerExecRequest | undefined,
): void {
  if (command && !isTaskContainer(command.containerId))
    throw createCommandError(role, 'cannot run: its task no longer runs on this node');
}

export async function runHook(
  deps: BackupDeps,
  role: CommandPurpose,
  hook: ContainerExecRequest,
  signal?: AbortSignal,
): Promise<void> {
  await runLimited(deps, buildTaskExec(deps, role, hook), limits.backup_hook_ms, signal);
}

/** Like `runExec`, with a timeout that is longer on a starved host. */
function runLimited(deps: BackupDeps, exec: ExecRequest, ms: Millis, signal: AbortSignal | undefined): Promise<string> {
  const createTimeoutError = (): SwarmError =>
    swarmError('BACKUP_COMMAND_FAILED', { role: exec.name, how: `has not ended within ${formatMillis(ms)}` });
  return runWithTimeout(deps.commandClock, { ms, createTimeoutError, signal }, (signal) => runExec(deps, exec, signal));
}

const toByteSource =
  (text: string): ByteSource =>
  () =>
    Readable.from([Buffer.from(text)]);

/**
 * Streams the output of a command that prints a backup. The stream throws instead of ending if the command fails or
 * prints nothing.
 */
export const streamCommandOutput = (
  deps: BackupDeps,
  role: CommandPurpose,
  { input, ...command }: ContainerExecRequest & { input?: string },
): ByteSource =>
  async function* (signal) {
    let isEmpty = true;
    const exec = { ...buildTaskExec(deps, role, command), ...(input && { input: toByteSource(input) }) };
    for await (const data of streamExec(deps, exec, signal)) {
      isEmpty = false;
      yield data;
    }
    if (isEmpty) throw createCommandError(role, 'has printed nothing. It must write the data to its standard output');
  };

/**
 * Runs a command for the WAL archive, and returns its exit code and output. The leader decides whether the command has
 * failed.
 */
export async function runArchiveCommand(
  deps: BackupDeps,
  { input: text, timeoutMs, ...command }: NodeCallRequest<'archive-command'>,
  signal: AbortSignal,
): Promise<NodeCallResult<'archive-command'>> {
  let failedResult: NodeCallResult<'archive-command'> | undefined;
  const failure: ExecRequest['failure'] = (code, output) => {
    failedResult = { code, output };
    return createExitHandler('archive')(code, output);
  };
  const exec = { ...buildTaskExec(deps, 'archive', command), input: toByteSource(text), failure };
  try {
    const output = await (timeoutMs ? runLimited(deps, exec, timeoutMs, signal) : runExec(deps, exec, signal));
    return { code: 0, output };
  } catch (error) {
    if (!failedResult) throw error;
    return failedResult;
  }
}

function buildTaskExec(
  deps: BackupDeps,
  role: CommandPurpose,
  { containerId, command }: ContainerExecRequest,
): ExecRequest {
  assertTaskContainer(deps, role, { containerId, command });
  // Terminate an interrupted command, since a dump that nobody reads may keep holding locks in its database.
  const interrupt = (pid: number): Promise<void> => interruptCommand(deps.clock, pid, containerId, 'SIGTERM');
  return { containerId, command, name: role, failure: createExitHandler(role), interrupt };
}
