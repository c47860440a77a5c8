/** Resolves the name of a service, task or container to containers and their nodes. */
import type { Place } from '../../engine/places.js';
import { swarmError } from '../../lib/errors.js';
import type { App } from '../app.js';
import { naturalOrder } from '../../lib/human.js';
import type { NodeEngine } from './engine.js';

/**
 * Finds the container for a service with a running task, a task, or a container. If several match, picks the first and
 * tells the user.
 */
export async function findPlace(app: App, engine: NodeEngine, ref: string): Promise<Place> {
  const [place, ...others] = await findPlaces(engine, [ref]);
  if (!place) throw swarmError('NO_CONTAINER', { ref });
  if (others.length > 0) app.io.err(`${place.task} on ${place.node}, one of ${others.length + 1} tasks\n`);
  return place;
}

/**
 * Returns the containers that `refs` (services, tasks or containers) name, or those of all running tasks if `refs` is
 * empty.
 */
export async function findPlaces(engine: NodeEngine, refs: readonly string[]): Promise<Place[]> {
  const found = await engine.ofSwarm<Place[]>('/containers/where', { filters: { ref: refs } });
  return found.sort((a, b) => naturalOrder(a.task, b.task));
}
