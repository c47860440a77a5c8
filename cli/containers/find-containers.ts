/** Resolves the name of a service, task or container to containers and their nodes. */
import type { ContainerLocation } from '../../engine/container-location.js';
import { swarmError } from '../../lib/errors.js';
import type { App } from '../app.js';
import { compareNaturally } from '../../lib/human.js';
import type { NodeEngineClient } from './engine.js';

/**
 * Finds the container for a service with a running task, a task, or a container. If several match, picks the first and
 * tells the user.
 */
export async function findContainer(app: App, engine: NodeEngineClient, ref: string): Promise<ContainerLocation> {
  const [container, ...others] = await findContainers(engine, [ref]);
  if (!container) throw swarmError('NO_CONTAINER', { ref });
  if (others.length > 0) app.io.err(`${container.task} on ${container.node}, one of ${others.length + 1} tasks\n`);
  return container;
}

/**
 * Returns the containers that `refs` (services, tasks or containers) name, or those of all running tasks if `refs` is
 * empty.
 */
export async function findContainers(engine: NodeEngineClient, refs: readonly string[]): Promise<ContainerLocation[]> {
  const containers = await engine.getFromDaemon<ContainerLocation[]>('/containers/where', { filters: { ref: refs } });
  return containers.sort((a, b) => compareNaturally(a.task, b.task));
}
