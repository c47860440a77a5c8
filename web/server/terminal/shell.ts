/**
 * Starts an interactive shell in the container of a task, for the web UI's terminal. The requests go to the Docker API
 * of this host's swarmd.
 *
 * An engine leaves an exec running when its client disconnects. So a second exec, the "guard", hangs up the shell when
 * the connection closes. The shell prints its pid as its first line, and that is passed to the guard. When the shell
 * has exited, an empty line is sent to the guard to tell it so.
 */
import { addAbortSignal, type Duplex } from 'node:stream';
import { EngineFailure, toUnreachableError } from '../../../engine/client.js';
import {
  getExecExitCode,
  buildContainerPath,
  buildUserHeader,
  type ExecState,
  type ContainerLocation,
} from '../../../engine/container-location.js';
import { truncateToBytes } from '../../../lib/truncate.js';
import { swarmError } from '../../../lib/errors.js';
import type { ShellSize } from '../../protocol/terminal.js';
import type { WebUiCallContext } from '../context.js';
import { GUARD_SCRIPT, SHELL_SCRIPT } from './scripts.js';

/**
 * The engine requires a key sequence for detaching, and delays the first key of that sequence when it is typed. The
 * default begins with Ctrl-P, which shells use, so an unlikely sequence is set.
 */
const DETACH_KEYS = 'ctrl-@,ctrl-^,ctrl-@,ctrl-_';
const FIRST_LINE_BYTES_MAX = 400;

export interface TaskShell {
  /** The stream is initially paused. */
  stream: Duplex;
  resize(size: ShellSize): Promise<unknown>;
  /** Call it after the stream has closed. Throws CONNECTION_LOST. */
  exitCode(): Promise<number>;
}

type ShellContext = Pick<WebUiCallContext, 'docker' | 'user' | 'call'>;

/**
 * The shell is terminated when the browser's call ends (`call.signal`). Throws CONTAINER_CLOSED, NO_SHELL,
 * ENGINE_REFUSED, ENGINE_UNREACHABLE.
 */
export async function openShell(context: ShellContext, taskId: string, size: ShellSize): Promise<TaskShell> {
  try {
    return await startShell(context, await locateContainer(context, taskId), size);
  } catch (error) {
    if (!(error instanceof EngineFailure)) throw toUnreachableError(context.docker.addr, error);
    throw swarmError('ENGINE_REFUSED', { action: 'the shell could not start', detail: error.message });
  }
}

/** Asks swarmd which node has the task's container. `closed` says why users may not access it. */
async function locateContainer({ docker }: ShellContext, taskId: string): Promise<ContainerLocation> {
  const containers = await docker.get<ContainerLocation[]>('/containers/where', { filters: { ref: [taskId] } });
  const container = containers.find((candidate) => candidate.taskId === taskId);
  if (!container) throw swarmError('NOT_FOUND', { kind: 'task', ref: taskId });
  if (container.closed !== undefined)
    throw swarmError('CONTAINER_CLOSED', { task: container.task, why: container.closed });
  return container;
}

async function startShell(
  { docker, user, call }: ShellContext,
  container: ContainerLocation,
  size: ShellSize,
): Promise<TaskShell> {
  const headers = buildUserHeader(user.name);
  const startExec = async (
    script: string,
    settings: { Tty: boolean; ConsoleSize?: number[] },
    extraOptions: object = {},
  ) => {
    const body = { Cmd: ['sh', '-c', script], AttachStdin: true, AttachStdout: true, ...settings, ...extraOptions };
    const { Id: id } = await docker.post<{ Id: string }>(buildContainerPath(container, 'exec'), { headers, body });
    const path = buildContainerPath(container, `/exec/${id}`);
    const stream = await docker.upgrade(`${path}/start`, { headers, body: settings });
    return { path, stream: stream.on('error', () => stream.destroy()) };
  };

  // Start the guard first, so that a shell never runs without one.
  const { stream: guard } = await startExec(GUARD_SCRIPT, { Tty: false });
  guard.resume();
  try {
    call.signal.throwIfAborted();
    const { path, stream } = await startExec(
      SHELL_SCRIPT,
      { Tty: true, ConsoleSize: [size.rows, size.columns] },
      { AttachStderr: true, Env: ['TERM=xterm-256color'], DetachKeys: DETACH_KEYS },
    );
    const firstLine = await readFirstLine(stream);
    if (!/^\d+$/.test(firstLine)) {
      stream.destroy();
      throw swarmError('NO_SHELL', {
        task: container.task,
        detail: truncateToBytes(firstLine, FIRST_LINE_BYTES_MAX) || 'it ended at once',
      });
    }
    await new Promise((resolve) => guard.write(`${firstLine}\n`, resolve));
    for (const execStream of [guard, stream]) addAbortSignal(call.signal, execStream);
    return {
      stream,
      resize: ({ rows: h, columns: w }) => docker.post(`${path}/resize`, { query: { h, w }, signal: call.signal }),
      exitCode: async () => {
        const code = await getExecExitCode(container, docker.get<ExecState>(`${path}/json`));
        await new Promise((resolve) => guard.write('\n', resolve));
        return code;
      },
    };
  } catch (error) {
    guard.destroy();
    throw error;
  }
}

/** Leaves the bytes after the first line in the stream. */
function readFirstLine(stream: Duplex): Promise<string> {
  return new Promise((resolve) => {
    let bytes = Buffer.alloc(0);
    const finish = (): void => {
      stream.pause().off('data', onData).off('close', finish);
      const length = bytes.indexOf('\n') + 1 || bytes.length;
      if (length < bytes.length) stream.unshift(bytes.subarray(length));
      resolve(bytes.toString('utf8', 0, length).trim());
    };
    const onData = (chunk: Buffer): void => {
      bytes = Buffer.concat([bytes, chunk]);
      if (bytes.includes('\n') || bytes.length > FIRST_LINE_BYTES_MAX) finish();
    };
    stream.on('data', onData).on('close', finish);
  });
}
