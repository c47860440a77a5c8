/** Finds the container that the user means. */
import type { Place } from '../../engine/places.js';
import { swarmError } from '../../lib/errors.js';
import type { App } from '../app.js';
import { naturalOrder } from '../../lib/human.js';
import type { NodeEngine } from './engine.js';

/**
 * Finds a container by a service with a running task, a task, or a container. If there are several, tells the user
 * which one it is.
 */
export async function findPlace(app: App, engine: NodeEngine, ref: string): Promise<Place> {
  const [place, ...others] = await findPlaces(engine, [ref]);
  if (!place) throw swarmError('NO_CONTAINER', { ref });
  if (others.length > 0) app.io.err(`${place.task} on ${place.node}, one of ${others.length + 1} tasks\n`);
  return place;
}

/** Returns the containers of services, tasks and containers, or of all running tasks if `refs` is empty. */
export async function findPlaces(engine: NodeEngine, refs: readonly string[]): Promise<Place[]> {
  const found = await engine.ofSwarm<Place[]>('/containers/where', { filters: { ref: refs } });
  return found.sort((a, b) => naturalOrder(a.task, b.task));
}
