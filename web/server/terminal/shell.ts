/**
 * Starts a shell in the container of a task, together with a guard process that hangs up the shell when the connection
 * closes. The requests go to the Docker API of this host's swarmd.
 */
import { addAbortSignal, type Duplex } from 'node:stream';
import { EngineFailure, unreachable } from '../../../engine/client.js';
import { exitCodeOf, pathOf, userHeader, type ExecState, type Place } from '../../../engine/places.js';
import { cut } from '../../../lib/cut.js';
import { swarmError } from '../../../lib/errors.js';
import type { Size } from '../../protocol/terminal.js';
import type { Context } from '../context.js';
import { GUARD, SHELL } from './scripts.js';

/**
 * The engine requires a detach sequence, and holds back its first key. The default begins with Ctrl-P, which shells
 * use, so an unlikely sequence is set.
 */
const DETACH_KEYS = 'ctrl-@,ctrl-^,ctrl-@,ctrl-_';
const FIRST_LINE_BYTES_MAX = 400;

export interface Shell {
  /** The stream is initially paused. */
  stream: Duplex;
  resize(size: Size): Promise<unknown>;
  /** Call it after the stream has closed. Throws CONNECTION_LOST. */
  exitCode(): Promise<number>;
}

type Surroundings = Pick<Context, 'docker' | 'user' | 'call'>;

/**
 * The shell is terminated when the call ends. Throws CONTAINER_CLOSED, NO_SHELL, ENGINE_REFUSED, ENGINE_UNREACHABLE.
 */
export async function openShell(context: Surroundings, taskId: string, size: Size): Promise<Shell> {
  try {
    return await shellAt(context, await placeOf(context, taskId), size);
  } catch (error) {
    if (!(error instanceof EngineFailure)) throw unreachable(context.docker.addr, error);
    throw swarmError('ENGINE_REFUSED', { action: 'the shell could not start', detail: error.message });
  }
}

async function placeOf({ docker }: Surroundings, taskId: string): Promise<Place> {
  const places = await docker.get<Place[]>('/containers/where', { filters: { ref: [taskId] } });
  const place = places.find((each) => each.taskId === taskId);
  if (!place) throw swarmError('NOT_FOUND', { kind: 'task', ref: taskId });
  if (place.closed !== undefined) throw swarmError('CONTAINER_CLOSED', { task: place.task, why: place.closed });
  return place;
}

async function shellAt({ docker, user, call }: Surroundings, place: Place, size: Size): Promise<Shell> {
  const headers = userHeader(user.name);
  const run = async (script: string, settings: { Tty: boolean; ConsoleSize?: number[] }, more: object = {}) => {
    const body = { Cmd: ['sh', '-c', script], AttachStdin: true, AttachStdout: true, ...settings, ...more };
    const { Id: id } = await docker.post<{ Id: string }>(pathOf(place, 'exec'), { headers, body });
    const path = pathOf(place, `/exec/${id}`);
    const stream = await docker.upgrade(`${path}/start`, { headers, body: settings });
    return { path, stream: stream.on('error', () => stream.destroy()) };
  };

  // Start the guard first, so that a shell never runs without one.
  const { stream: guard } = await run(GUARD, { Tty: false });
  guard.resume();
  try {
    call.signal.throwIfAborted();
    const { path, stream } = await run(
      SHELL,
      { Tty: true, ConsoleSize: [size.rows, size.columns] },
      { AttachStderr: true, Env: ['TERM=xterm-256color'], DetachKeys: DETACH_KEYS },
    );
    const first = await firstLineOf(stream);
    if (!/^\d+$/.test(first)) {
      stream.destroy();
      throw swarmError('NO_SHELL', {
        task: place.task,
        detail: cut(first, FIRST_LINE_BYTES_MAX) || 'it ended at once',
      });
    }
    await new Promise((resolve) => guard.write(`${first}\n`, resolve));
    for (const each of [guard, stream]) addAbortSignal(call.signal, each);
    return {
      stream,
      resize: ({ rows: h, columns: w }) => docker.post(`${path}/resize`, { query: { h, w }, signal: call.signal }),
      exitCode: async () => {
        const code = await exitCodeOf(place, docker.get<ExecState>(`${path}/json`));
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
function firstLineOf(stream: Duplex): Promise<string> {
  return new Promise((resolve) => {
    let bytes = Buffer.alloc(0);
    const finish = (): void => {
      stream.pause().off('data', take).off('close', finish);
      const length = bytes.indexOf('\n') + 1 || bytes.length;
      if (length < bytes.length) stream.unshift(bytes.subarray(length));
      resolve(bytes.toString('utf8', 0, length).trim());
    };
    const take = (chunk: Buffer): void => {
      bytes = Buffer.concat([bytes, chunk]);
      if (bytes.includes('\n') || bytes.length > FIRST_LINE_BYTES_MAX) finish();
    };
    stream.on('data', take).on('close', finish);
  });
}
