/**
 * Makes systemd wait before it stops or restarts a unit. The agent uses this to take its tasks out of load balancing
 * before the Docker engine stops.
 *
 * The lock is a transient service that is `PartOf` the unit and ordered after it, so systemd stops the lock first. The
 * service's standard input and output are a connection to this process. The service reports its SIGTERM on that
 * connection, and exits only when the connection closes, so it cannot outlive this process. A scope would be simpler,
 * but systemd does not stop scopes for a restart.
 */
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer, type Socket } from 'node:net';
import { basename, join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Cancel, Clock } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import { SYSTEMD_TIMEOUT, type RunProgram } from '../../lib/systemd.js';

/**
 * The lock's service. It prints "ready" at its start and "stop" on SIGTERM, and exits when its standard input closes.
 */
const SCRIPT = 'trap "echo stop; read -r line; exit 0" TERM; echo ready; read -r line; exit 0';

export interface StopLock {
  /**
   * Resolves to true when systemd wants to stop the unit and is waiting for `release`, or to false if the lock ends
   * first.
   */
  stopRequested: Promise<boolean>;
  release(): void;
}

export interface StopLockOptions {
  unit: string;
  /** The lock's socket lives in a temporary folder below this folder, until the service has connected. */
  folder: string;
  run: RunProgram;
  clock: Clock;
}

/** Rejects with the reason if systemd refuses. */
export async function takeStopLock(options: StopLockOptions): Promise<StopLock> {
  const { unit, run, clock } = options;
  const folder = await mkdtemp(join(options.folder, 'swarmd-stop-lock-'));
  const path = join(folder, 'socket');
  const server = createServer();
  let cancel: Cancel | undefined;
  try {
    await once(server.listen(path), 'listening');
    const connection = new Promise<Socket>((resolve) => server.once('connection', resolve));
    const properties = [
      `Description=swarmd withdraws its tasks before ${unit} stops`,
      `PartOf=${unit}`,
      `After=${unit}`,
      'Type=exec', // systemd-run then fails if the service cannot connect
      `ConditionPathExists=${path}`, // keeps systemd from starting the lock again when the unit restarts
      `StandardInput=file:${path}`,
      `StandardOutput=file:${path}`,
      'StandardError=journal',
      `TimeoutStopSec=${limits.engine_stop_delay_ms}ms`,
    ].map((property) => `--property=${property}`);
    const args = ['--quiet', '--collect', `--unit=${basename(folder)}`, ...properties, '/bin/sh', '-c', SCRIPT];
    const { code, output } = await run('systemd-run', args, '');
    if (code !== 0) throw new Error(`systemd-run failed: ${output.trim()}`);
    const timeout = new Promise<never>((_, reject) => {
      cancel = clock.after(SYSTEMD_TIMEOUT, () => reject(new Error('its service has not connected')));
    });
    return await Promise.race([connection.then(createLockFromSocket), timeout]);
  } finally {
    cancel?.();
    server.close();
    await rm(folder, { recursive: true, force: true });
  }
}

async function createLockFromSocket(socket: Socket): Promise<StopLock> {
  const lines = createInterface({ input: socket })[Symbol.asyncIterator]();
  const closed = new Promise<false>((resolve) => socket.once('close', () => resolve(false)));
  // A broken connection means the same as a closed one.
  const waitForLine = (): Promise<boolean> =>
    Promise.race([
      lines.next().then(
        ({ done }) => done !== true,
        () => false,
      ),
      closed,
    ]);
  if (!(await waitForLine())) throw new Error('its service has ended at once');
  return { stopRequested: waitForLine(), release: () => void socket.destroy() };
}
