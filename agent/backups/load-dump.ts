/**
 * Restores a database dump. Starts a loader (an isolated copy of the service's container) on a staging volume, pipes
 * the dump into the user's `load` command, and stops the container.
 */
import type { ContainerInspectInfo } from 'dockerode';
import { sleep } from '../../lib/clock.js';
import { cut } from '../../lib/cut.js';
import { hasCode, messageOf, type SwarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { formatMillis } from '../../lib/units.js';
import { inTime, unlessAborted } from '../../lib/within.js';
import { graceOf } from '../../model/service/defaults.js';
import type { Task } from '../../proto/types.js';
import { executeToEnd, KILLED } from '../exec/exec.js';
import type { BackupDeps } from './deps.js';
import { healthCommand } from './loader-config.js';
import { checkLoaded } from './loader-volumes.js';
import { withLoader } from './loader.js';
import { contentOf, notLoaded, type Restorer } from './restorer.js';
import { exitFailure } from './task-commands.js';

const LOG_LINES = 5;

/**
 * Throws BACKUP_NOT_LOADED, BACKUP_COMMAND_FAILED, errors from reading the dump, and the errors that would reject a
 * task.
 */
export const loadDump: Restorer = (restoring) =>
  withLoader(restoring, { isIdle: false }, async ({ containerId, engine, task, volumes, ready, load: command }) => {
    const deps = { ...restoring.deps, engine };
    const { signal } = restoring.context;
    await untilReady(deps, containerId, ready, signal);
    const load = { containerId, command, name: 'load', input: contentOf(restoring), failure: exitFailure('load') };
    // To interrupt `load`, remove the container. If its input just ended, `load` would needlessly commit a part of the
    // dump.
    await executeToEnd(deps, { ...load, interrupt: () => deps.engine.removeContainer(containerId) }, signal);
    await stop(deps, containerId, task, signal);
    await checkLoaded(volumes, signal);
    return {};
  });

/**
 * Waits until the `ready` command, or else the health check, has succeeded several times in a row. Runs the health
 * check directly, since the engine may run it only twice a minute.
 */
async function untilReady(deps: BackupDeps, containerId: string, ready: string[], callers: AbortSignal): Promise<void> {
  const { client, clock } = deps;
  const inspected = await client.find<ContainerInspectInfo>(`/containers/${containerId}/json`);
  const command = ready.length > 0 ? ready : healthCommand(inspected?.Config.Healthcheck?.Test);
  if (!command)
    throw notLoaded(
      'nothing tells when its container is ready. Give the service a health check, or the backup a command "ready"',
    );
  const exec = { containerId, command, name: 'ready', failure: exitFailure('ready') };
  let failure = '';
  const ms = limits.loader_ready_ms;
  const late = (): SwarmError =>
    notLoaded(`its container is not ready after ${formatMillis(ms)}${failure && `: ${failure}`}`);
  await inTime(clock, { ms, late, signal: callers }, async (signal) => {
    for (let good = 0; good < limits.loader_ready_checks;) {
      await sleep(clock, limits.loader_ready_poll_ms, signal);
      try {
        await executeToEnd(deps, exec, signal);
        good++;
      } catch (error) {
        signal.throwIfAborted();
        await checkRuns(deps, containerId, signal);
        if (!hasCode(error, 'BACKUP_COMMAND_FAILED')) throw error;
        [good, failure] = [0, messageOf(error)];
      }
    }
  });
}

/**
 * Stops the loader, and throws if it had to be killed: a database may hold the data only in memory until it shuts down
 * cleanly.
 */
async function stop(deps: BackupDeps, containerId: string, task: Task, signal: AbortSignal): Promise<void> {
  const grace = Math.max(graceOf([task.spec]), limits.loader_stop_ms);
  await checkRuns(deps, containerId, signal);
  await unlessAborted(deps.engine.stopContainer(containerId, grace), signal);
  if ((await deps.engine.inspectContainer(containerId)).exitCode !== KILLED) return;
  const advice = 'Give the service a longer stop_grace_period, or a stop_signal that it obeys';
  throw notLoaded(`its container was killed, since it did not stop within ${formatMillis(grace)}. ${advice}`);
}

async function checkRuns(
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
  const said = oomKilled ? 'it is out of memory' : cut(logged, limits.backup_detail_bytes_max);
  throw notLoaded(`its container, which has no network, ended with exit code ${exitCode}${said && `: ${said}`}`);
}
