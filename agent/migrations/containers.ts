/** Recognizes the helper containers of versions before 0.10.0, which had no names of ours. */
import type { EngineClient } from '../../engine/client.js';
import { classifyOwnContainer, type ListedContainer } from '../../engine/own-containers.js';
import { removePlaceholder } from '../../engine/placeholders.js';

/** Marks a container that only kept an image from being pruned. */
const PIN_LABEL = 'com.docker.swarm.spares-image';

/** A label alone proves nothing. So the container must never have run, and its image must exist and lack the label. */
export async function isUnnamedHelper(
  engine: Pick<EngineClient, 'find'>,
  container: ListedContainer,
  label: string,
): Promise<boolean> {
  if (!(label in container.Labels) || container.State !== 'created' || classifyOwnContainer(container)) return false;
  const image = await engine.find<{ Config?: { Labels?: object | null } | null }>(`/images/${container.ImageID}/json`);
  return image !== undefined && !(label in (image.Config?.Labels ?? {}));
}

/** Removes the containers that only keep an image from being pruned, and returns the others. */
export async function removeImagePins(
  engine: Pick<EngineClient, 'find' | 'fetch'>,
  containers: readonly ListedContainer[],
): Promise<ListedContainer[]> {
  const others: ListedContainer[] = [];
  for (const container of containers) {
    if (await isUnnamedHelper(engine, container, PIN_LABEL)) await removePlaceholder(engine, container.Id);
    else others.push(container);
  }
  return others;
}
