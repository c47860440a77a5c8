/** Creates a container of the proxy from the image that the node has or can pull. */
import { hasCode, messageOf } from '../../lib/errors.js';
import { isRateLimited } from '../../lib/registry-refusal.js';
import { unlessAborted } from '../../lib/within.js';
import { copyName } from '../../model/image/pulled.js';
import type { ContainerConfig, Created, Engine } from '../engine/engine.js';
import { isUnanswered, type Images } from '../task/images.js';

interface Deps {
  engine: Pick<Engine, 'createContainer'>;
  images: Pick<Images, 'pull'>;
  /** Aborts the wait for a pull. */
  signal: AbortSignal;
}

/**
 * A local image is preferred, since an administrator may have pushed it to the node. `pin` is the image's reference by
 * digest, or "". Throws IMAGE_NOT_FOUND with the registry's reason. The leader then sends a copy of the image
 * (manager/services/pulls/proxy-relay.ts).
 */
export async function createProxyContainer(
  { engine, images, signal }: Deps,
  config: ContainerConfig,
  pin: string,
): Promise<Created> {
  const pullAndCreate = async (Image: string): Promise<Created> => {
    await unlessAborted(images.pull(Image, ''), signal);
    return engine.createContainer({ ...config, Image });
  };
  for (const Image of pin === '' ? [config.Image] : [config.Image, pin, copyName(pin)]) {
    try {
      return await engine.createContainer({ ...config, Image });
    } catch (error) {
      if (!hasCode(error, 'IMAGE_NOT_FOUND')) throw error;
    }
  }
  if (pin === '') return pullAndCreate(config.Image);
  try {
    return await pullAndCreate(pin);
  } catch (error) {
    if (!hasCode(error, 'IMAGE_NOT_FOUND') || isRateLimited(messageOf(error)) || isUnanswered(error)) throw error;
    return pullAndCreate(config.Image); // some registries delete a digest when its tag moves on
  }
}
