/**
 * Placeholders are containers that never start. They give access to features that engines offer only for containers,
 * such as copying files to and from a volume.
 */
import { swarmError } from '../lib/errors.js';
import type { EngineCallOptions, EngineClient } from './client.js';

export interface PlaceholderConfig {
  /** The container's name. swarmd recognizes its own containers by their names (see own-containers.ts). */
  name: string;
  Image: string;
  HostConfig?: object;
  Labels: Record<string, string>;
}

/**
 * Returns the new container's id, or undefined if the engine does not have the image. `config`: as in the
 * Docker API. Throws ENGINE_REFUSED.
 */
export async function createPlaceholder(
  engine: Pick<EngineClient, 'fetch'>,
  { name, ...config }: PlaceholderConfig,
  options: Pick<EngineCallOptions, 'signal'> = {},
): Promise<string | undefined> {
  const body = { ...config, Cmd: ['none'] };
  const { status, bytes } = await engine.fetch('POST', `/containers/create?name=${name}`, { ...options, body });
  if (status < 300) return (JSON.parse(bytes.toString()) as { Id: string }).Id;
  if (status === 404) return undefined;
  throw swarmError('ENGINE_REFUSED', { action: `making a container of ${config.Image}`, detail: bytes.toString() });
}

export async function removePlaceholder(engine: Pick<EngineClient, 'fetch'>, containerId: string): Promise<void> {
  await engine.fetch('DELETE', `/containers/${containerId}?v=1`);
}
