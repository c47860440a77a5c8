/** Turns a dump into files: starts the service's container on a staging volume, feeds `load`, and stops it. */
import type { ContainerInspectInfo } from 'dockerode';
import { sleep } from '../../lib/clock.js';
import { cut } from '../../lib/cut.js';
import { hasCode, messageOf, swarmError, type SwarmError } from '../../lib/errors.js';
import { newId } from '../../lib/id.js';
import { limits } from '../../lib/limits.js';
import { formatMillis } from '../../lib/units.js';
import { inTime, unlessAborted } from '../../lib/within.js';
import { graceOf } from '../../model/service/defaults.js';
import type { Loader } from '../../model/volume/calls/backup.js';
import type { Task } from '../../proto/types.js';
import type { ContainerConfig } from '../engine/engine.js';
import { makeContainer } from '../task/create.js';
import { Gate } from '../task/gate.js';
import { Images } from '../task/images.js';
import { Preparer } from '../task/prepare.js';
import type { BackupDeps } from './deps.js';
import { executeToEnd, KILLED, type Source } from '../exec/exec.js';
import { healthCommand, isolatedTask, loaderConfig } from './loader-config.js';
import { exitFailure } from './task-commands.js';

export interface Loading {
  loader: Loader;
  volume: string;
  staging: string;
  dump: Source;
}

const LOG_LINES = 5;

const notLoaded = (why: string): SwarmError => swarmError('BACKUP_NOT_LOADED', { why });

/** Throws BACKUP_NOT_LOADED, BACKUP_COMMAND_FAILED, the errors of the dump, and those with which a task is refused. */
export async function loadDump(deps: BackupDeps, loading: Loading, signal: AbortSignal): Promise<void> {
  const { loader, volume, staging, dump } = loading;
  const { engine, nodeId, used, log } = deps;
  const task = isolatedTask(loader.task, newId(deps.random));
  const name = `swarm-load-${task.id}`;
  const preparer = await preparerFor(deps, loader);
  used.add(name);
  try {
    const config = loaderConfig(await preparer.config(task), { name, nodeId, volume, staging });
    const containerId = await create(deps, task, config, signal);
    await engine.startContainer(containerId);
    await untilReady(deps, containerId, loader.ready, signal);
    const load = { containerId, command: loader.load, name: 'load', input: dump, failure: exitFailure('load') };
    // Its input must not end while it runs: it would commit a part of the dump, for nothing.
    await executeToEnd(deps, { ...load, interrupt: () => engine.removeContainer(containerId) }, signal);
    await stop(deps, containerId, task, signal);
  } finally {
    for (const result of await Promise.allSettled([engine.removeContainer(name), preparer.release(task)]))
      if (result.status === 'rejected')
        log.warn({ name, reason: messageOf(result.reason) }, 'cannot remove what has loaded a dump');
    used.delete(name);
  }
}

async function preparerFor(deps: BackupDeps, { secrets, configs }: Loader): Promise<Preparer> {
  const { nodeId, allowed, engine, taskFiles: folder } = deps;
  const withData = <Payload extends { spec: object }>(payload: Payload, data: string): Payload => ({
    ...payload,
    spec: { ...payload.spec, data: Buffer.from(data, 'base64') },
  });
  const secretsById = new Map(secrets.map(({ secret, data }) => [secret.id, withData(secret, data)]));
  const configsById = new Map(configs.map(({ config, data }) => [config.id, withData(config, data)]));
  const store = { secret: (id: string) => secretsById.get(id), config: (id: string) => configsById.get(id) };
  const info = await engine.info();
  return new Preparer({ nodeId, allowed, info: () => info, store, folder });
}

async function create(
  { engine, clock }: BackupDeps,
  task: Task,
  config: ContainerConfig,
  signal: AbortSignal,
): Promise<string> {
  const whileWanted = (work: Promise<void>): Promise<boolean> => unlessAborted(work, signal).then(() => true);
  const helpers = { engine, images: new Images(engine, clock), gate: new Gate(1, clock), whileWanted };
  const made = await makeContainer({ ...helpers, spec: task.spec.container_spec }, config);
  if (!made) throw signal.reason;
  return made.container.id;
}

/** Runs a health check itself, since the engine may run it only twice a minute. */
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

/** A database may have the data only in memory until it ends by itself. */
async function stop(deps: BackupDeps, containerId: string, task: Task, signal: AbortSignal): Promise<void> {
  const grace = Math.max(graceOf([task.spec]), limits.loader_stop_ms);
  await checkRuns(deps, containerId, signal);
  await unlessAborted(deps.engine.stopContainer(containerId, grace), signal);
  if ((await deps.engine.inspectContainer(containerId)).exitCode !== KILLED) return;
  const advice = 'Give the service a longer stop_grace_period, or a stop_signal that it obeys';
  throw notLoaded(`its container was killed, since it did not stop within ${formatMillis(grace)}. ${advice}`);
}

async function checkRuns({ engine }: BackupDeps, containerId: string, signal: AbortSignal): Promise<void> {
  const { state, exitCode, oomKilled } = await engine.inspectContainer(containerId);
  if (state === 'running') return;
  const lines: string[] = [];
  const query = { follow: false, tail: LOG_LINES, since: '', stdout: true, stderr: true };
  for await (const batch of engine.logs(containerId, query, signal))
    lines.push(...batch.map(({ data }) => data.toString().trim()));
  const said = oomKilled ? 'it is out of memory' : cut(lines.join('; '), limits.backup_detail_bytes_max);
  throw notLoaded(`its container, which has no network, ended with exit code ${exitCode}${said && `: ${said}`}`);
}
