/**
 * Runs a loader: a temporary copy of a service's container that loads a backup. It has no network, and mounts a staging
 * volume in place of the service's volume.
 */
import { messageOf } from '../../lib/errors.js';
import { newId } from '../../lib/id.js';
import { unlessAborted } from '../../lib/within.js';
import type { Loader } from '../../model/volume/calls/backup.js';
import type { Task } from '../../proto/types.js';
import type { ContainerConfig, Engine } from '../engine/engine.js';
import { createRedactingEngine } from '../engine/redacting-engine.js';
import { makeContainer } from '../task/create.js';
import { Gate } from '../task/gate.js';
import { Images } from '../task/images.js';
import { Preparer } from '../task/prepare.js';
import type { BackupDeps } from './deps.js';
import { idleConfig, isolatedTask, loaderConfig } from './loader-config.js';
import { loaderVolumes, type LoaderVolumes } from './loader-volumes.js';
import { notLoaded, type Restoring } from './restorer.js';

export interface RunningLoader extends Loader {
  containerId: string;
  /**
   * Use this engine for calls about the loader. It redacts the service's sealed (secret) values from what the engine
   * returns.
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
  { deps, request, context }: Restoring,
  { isIdle }: { isIdle: boolean },
  use: (loader: RunningLoader) => Promise<Result>,
): Promise<Result> {
  const { loader, staging } = request;
  if (!loader) throw notLoaded('no service can load it');
  const { nodeId, used, loaderRedactors, log } = deps;
  const volume = loader.volume ?? request.volume;
  const task = isolatedTask(loader.task, newId(deps.random), volume);
  const name = `swarm-load-${task.id}`;
  const preparer = await preparerFor(deps, loader);
  const redact = preparer.createRedactor(task);
  const engine = createRedactingEngine(deps.engine, redact);
  let containerId = '';
  used.add(name);
  try {
    const config = loaderConfig(await preparer.config(task), { name, nodeId, volume, staging });
    containerId = await create({ ...deps, engine }, task, isIdle ? idleConfig(config) : config, context.signal);
    loaderRedactors.set(containerId, redact);
    await preparer.writeProjectFiles(task, containerId);
    await engine.startContainer(containerId);
    const volumes = await loaderVolumes(deps, containerId, { task: loader.task, volume, staging });
    return await use({ ...loader, containerId, engine, config, volumes });
  } finally {
    for (const result of await Promise.allSettled([engine.removeContainer(name), preparer.release(task)]))
      if (result.status === 'rejected')
        log.warn({ name, reason: messageOf(result.reason) }, 'cannot remove what has loaded a backup');
    used.delete(name);
    loaderRedactors.delete(containerId);
  }
}

async function preparerFor(deps: BackupDeps, { secrets, configs }: Loader): Promise<Preparer> {
  const { nodeId, allowed, engine, taskFiles: folder, projectMounts } = deps;
  const withData = <Payload extends { spec: object }>(payload: Payload, data: string): Payload => ({
    ...payload,
    spec: { ...payload.spec, data: Buffer.from(data, 'base64') },
  });
  const secretsById = new Map(secrets.map(({ secret, data }) => [secret.id, withData(secret, data)]));
  const configsById = new Map(configs.map(({ config, data }) => [config.id, withData(config, data)]));
  const store = { secret: (id: string) => secretsById.get(id), config: (id: string) => configsById.get(id) };
  const info = await engine.info();
  return new Preparer({ nodeId, allowed, info: () => info, store, folder, projectMounts });
}

async function create(
  { engine, puller = engine, clock }: BackupDeps,
  task: Task,
  config: ContainerConfig,
  signal: AbortSignal,
): Promise<string> {
  const whileWanted = (work: Promise<void>): Promise<boolean> => unlessAborted(work, signal).then(() => true);
  const helpers = { engine, images: new Images(puller, clock), gate: new Gate(1, clock), whileWanted };
  const made = await makeContainer(
    { ...helpers, spec: task.spec.container_spec, expectsImage: task.expects_image },
    config,
  );
  if (!made) throw signal.reason;
  return made.container.id;
}
