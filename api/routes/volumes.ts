/** Rejects cluster volumes, which need a CSI plugin. All other volumes are handled by the engine. */
import { swarmError } from '../../lib/errors.js';
import { parseForEngine, readBytes } from '../../engine/http/body.js';
import type { Route } from '../exchange.js';

/** Older versions of the API do not know cluster volumes, and ignore this part of a request. */
const SINCE = 42;

export const createVolume: Route = async ({ engine, request, response, url, asked, api }) => {
  const bytes = await readBytes(request);
  if (api >= SINCE && isOfCluster(bytes)) throw swarmError('CLUSTER_VOLUME', {});
  await engine.forward(request, response, await engine.pathOf(url, asked), bytes);
  return undefined;
};

/** In Docker's API, only cluster volumes can be updated. */
export const updateVolume: Route = () => Promise.reject(swarmError('CLUSTER_VOLUME', {}));

function isOfCluster(body: Buffer): boolean {
  const { ClusterVolumeSpec: spec } = (parseForEngine(body) ?? {}) as { ClusterVolumeSpec?: unknown };
  return spec !== undefined && spec !== null;
}
