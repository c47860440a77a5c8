/**
 * Restores a database dump. Starts a loader (an isolated copy of the service's container) on a staging volume, pipes
 * the dump into the user's `load` command, and stops the container.
 */
import type { ContainerInspectInfo } from 'dockerode';
import { sleep } from '../../lib/clock.js';
import { truncateToBytes } from '../../lib/truncate.js';
import { hasCode, getErrorMessage, type SwarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { formatMillis } from '../../lib/units.js';
import { runWithTimeout, raceWithAbort } from '../../lib/timeout.js';
import { getMaxStopGracePeriod } from '../../model/service/defaults.js';
import type { Task } from '../../proto/types.js';
import { runExec, SIGKILL_EXIT_CODE } from '../exec/exec.js';
import type { BackupDeps } from './deps.js';
import { parseHealthCommand } from './loader-config.js';
import { checkDataLoaded } from './loader-volumes.js';
import { withLoader } from './loader.js';
import { streamBackupContent, createNotLoadedError, type BackupRestorer } from './restorer.js';
import { createExitHandler } from './task-commands.js';

const LOG_LINES = 5;

/**
 * Restores one dump. `isIdle: false` makes the loader run the service's own program, since `load` needs a running
 * database. At the end, `checkDataLoaded` verifies that the loader has written its data to the staging volume, and not
 * elsewhere. Throws BACKUP_NOT_LOADED, BACKUP_COMMAND_FAILED, errors from reading the dump, and the errors that would
 * reject a task.
 */
export const loadDump: BackupRestorer = (job) =>
  withLoader(job, { isIdle: false }, async ({ containerId, engine, task, volumes, ready, load: command }) => {
    const deps = { ...job.deps, engine };
    const { signal } = job.context;
    await waitUntilReady(deps, containerId, ready, signal);
    const loadExec = {
      containerId,
      command,
      name: 'load',
      input: streamBackupContent(job),
      failure: createExitHandler('load'),
    };
    // To interrupt `load`, remove its container. If we only closed its input, `load` would take that for the end of the
    // dump, and needlessly commit a part of it.
    await runExec(deps, { ...loadExec, interrupt: () => deps.engine.removeContainer(containerId) }, signal);
    await stopLoader(deps, containerId, task, signal);
    await checkDataLoaded(volumes, signal);
    return {};
  });

/**
 * Waits until `ready`, the user's command that tests whether the database accepts connections, has succeeded several
 * times in a row. Without that command, the container's health check is used. This function runs the health check
 * itself, since the engine may run it only twice a minute.
 */
async function waitUntilReady(
  deps: BackupDeps,
  containerId: string,
  ready: string[],
  callerSignal: AbortSignal,
): Promise<void> {
  const { client, clock } = deps;
  const inspected = await client.find<ContainerInspectInfo>(`/containers/${containerId}/json`);
  const command = ready.length > 0 ? ready : parseHealthCommand(inspected?.Config.Healthcheck?.Test);
  if (!command)
    throw createNotLoadedError(
      'nothing tells when its container is ready. Give the service a health check, or the backup a command "ready"',
    );
  const exec = { containerId, command, name: 'ready', failure: createExitHandler('ready') };
  let lastFailure = '';
  const timeout = limits.loader_ready_ms;
  const createTimeoutError = (): SwarmError =>
    createNotLoadedError(
      `its container is not ready after ${formatMillis(timeout)}${lastFailure && `: ${lastFailure}`}`,
    );
  await runWithTimeout(deps.commandClock, { ms: timeout, createTimeoutError, signal: callerSignal }, async (signal) => {
    for (let successes = 0; successes < limits.loader_ready_checks;) {
      await sleep(clock, limits.loader_ready_poll_ms, signal);
      try {
        await runExec(deps, exec, signal);
        successes++;
      } catch (error) {
        signal.throwIfAborted();
        await assertRunning(deps, containerId, signal);
        if (!hasCode(error, 'BACKUP_COMMAND_FAILED')) throw error;
        [successes, lastFailure] = [0, getErrorMessage(error)];
      }
    }
  });
}

/**
 * Stops the loader, and throws if it had to be killed: a database may hold the data only in memory until it shuts down
 * cleanly.
 */
async function stopLoader(deps: BackupDeps, containerId: string, task: Task, signal: AbortSignal): Promise<void> {
  const grace = Math.max(getMaxStopGracePeriod([task.spec]), limits.loader_stop_ms);
  await assertRunning(deps, containerId, signal);
  await raceWithAbort(deps.engine.stopContainer(containerId, grace), signal);
  if ((await deps.engine.inspectContainer(containerId)).exitCode !== SIGKILL_EXIT_CODE) return;
  const advice = 'Give the service a longer stop_grace_period, or a stop_signal that it obeys';
  throw createNotLoadedError(
    `its container was killed, since it did not stop within ${formatMillis(grace)}. ${advice}`,
  );
}

/**
 * Throws BACKUP_NOT_LOADED if the loader has exited. The error quotes its last log lines, with secret values redacted.
 */
async function assertRunning(
  { engine, findRedactor }: BackupDeps,
  containerId: string,
  signal: AbortSignal,
): Promise<void> {
  const { state, exitCode, oomKilled } = await engine.inspectContainer(containerId);
  if (state === 'running') return;
  const lines: string[] = [];
  const query = { follow: false, tail: LOG_LINES, since: '', stdout: true, stderr: true };
  for await (const batch of engine.logs(containerId, query, signal))
    lines.push(...batch.map(({ data }) => data.toString().trim()));
  const logged = findRedactor(containerId)(lines.join('\n')).replaceAll('\n', '; ');
  const detail = oomKilled ? 'it is out of memory' : truncateToBytes(logged, limits.backup_detail_bytes_max);
  throw createNotLoadedError(
    `its container, which has no network, ended with exit code ${exitCode}${detail && `: ${detail}`}`,
  );
}
