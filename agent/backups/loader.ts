/**
 * Runs a loader: a temporary copy of a service's container that loads a backup, such as a database dump. It has no
 * network, and mounts a staging volume in place of the service's volume. Like a task, it gets the service's secrets,
 * configs and "project files" (the local files that were uploaded with the stack).
 */
import { getErrorMessage } from '../../lib/errors.js';
import { generateId } from '../../lib/id.js';
import { raceWithAbort } from '../../lib/timeout.js';
import type { RestoreLoader } from '../../model/volume/calls/backup.js';
import type { Task } from '../../proto/types.js';
import type { ContainerConfig, Engine } from '../engine/engine.js';
import { createRedactingEngine } from '../engine/redacting-engine.js';
import { createTaskContainer } from '../task/create.js';
import { ConcurrencyLimiter } from '../task/concurrency-limiter.js';
import { ImageCoordinator } from '../task/images.js';
import { TaskPreparer } from '../task/prepare.js';
import type { BackupDeps } from './deps.js';
import { toIdleConfig, createIsolatedTask, buildLoaderConfig } from './loader-config.js';
import { inspectLoaderVolumes, type LoaderVolumes } from './loader-volumes.js';
import { createNotLoadedError, type RestoreJob } from './restorer.js';

export interface RunningLoader extends RestoreLoader {
  containerId: string;
  /**
   * Use this engine for calls about the loader. It redacts the service's secret values from what the engine returns.
   */
  engine: Engine;
  config: ContainerConfig;
  volumes: LoaderVolumes;
}

/**
 * Starts the loader, runs `use`, and removes the loader. With `isIdle`, the container only waits for exec commands, and
 * does not run the service's program. Throws BACKUP_NOT_LOADED, and the errors that would reject a task.
 */
export async function withLoader<Result>(
  { deps, request, context }: RestoreJob,
  { isIdle }: { isIdle: boolean },
  use: (loader: RunningLoader) => Promise<Result>,
): Promise<Result> {
  const { loader, staging } = request;
  if (!loader) throw createNotLoadedError('no service can load it');
  const { nodeId, containersInUse, loaderRedactors, log } = deps;
  const volume = loader.volume ?? request.volume;
  const task = createIsolatedTask(loader.task, generateId(deps.random), volume);
  const name = `swarm-load-${task.id}`;
  const preparer = await createTaskPreparer(deps, loader);
  const redact = preparer.createRedactor(task);
  const engine = createRedactingEngine(deps.engine, redact);
  let containerId = '';
  containersInUse.add(name);
  try {
    const config = buildLoaderConfig(await preparer.buildConfig(task), { name, nodeId, volume, staging });
    containerId = await createLoaderContainer(
      { ...deps, engine },
      task,
      isIdle ? toIdleConfig(config) : config,
      context.signal,
    );
    loaderRedactors.set(containerId, redact);
    await preparer.writeProjectFiles(task, containerId);
    await engine.startContainer(containerId);
    const volumes = await inspectLoaderVolumes(deps, containerId, { task: loader.task, volume, staging });
    return await use({ ...loader, containerId, engine, config, volumes });
  } finally {
    for (const result of await Promise.allSettled([engine.removeContainer(name), preparer.release(task)]))
      if (result.status === 'rejected')
        log.warn({ name, reason: getErrorMessage(result.reason) }, 'cannot remove what has loaded a backup');
    containersInUse.delete(name);
    loaderRedactors.delete(containerId);
  }
}

/**
 * Returns the helper that builds a task's container config and files. It gets the secrets and configs from the restore
 * request.
 */
async function createTaskPreparer(deps: BackupDeps, { secrets, configs }: RestoreLoader): Promise<TaskPreparer> {
  const { nodeId, allowed, engine, taskFiles: folder, projectMounts, sharedFolders } = deps;
  const withData = <SecretOrConfig extends { spec: object }>(item: SecretOrConfig, data: string): SecretOrConfig => ({
    ...item,
    spec: { ...item.spec, data: Buffer.from(data, 'base64') },
  });
  const secretsById = new Map(secrets.map(({ secret, data }) => [secret.id, withData(secret, data)]));
  const configsById = new Map(configs.map(({ config, data }) => [config.id, withData(config, data)]));
  const store = { secret: (id: string) => secretsById.get(id), config: (id: string) => configsById.get(id) };
  const info = await engine.info();
  return new TaskPreparer({
    ...{ nodeId, allowed, info: () => info, store, folder, projectMounts, sharedFolders },
    // A loader has no networks, and writes only to a new staging volume.
    networks: undefined,
    volumes: undefined,
    driverOptions: () => undefined,
    chownClone: undefined,
    checkDirectories: () => Promise.resolve(),
  });
}

async function createLoaderContainer(
  { engine, puller, clock }: BackupDeps,
  task: Task,
  config: ContainerConfig,
  signal: AbortSignal,
): Promise<string> {
  /** Resolves to true when `work` has finished. Throws if the restore is cancelled first. */
  const whileWanted = (work: Promise<void>): Promise<boolean> => raceWithAbort(work, signal).then(() => true);
  const helpers = {
    engine,
    images: new ImageCoordinator(puller, clock),
    limiter: new ConcurrencyLimiter(1, clock),
    whileWanted,
  };
  const created = await createTaskContainer(
    { ...helpers, spec: task.spec.container_spec, expectsImage: task.expects_image },
    config,
  );
  if (!created) throw signal.reason;
  return created.container.id;
}
