/**
 * The Docker API's endpoints that create and update volumes. They reject cluster volumes, which need a CSI plugin. All
 * other volumes are handled by the engine.
 */
import { swarmError } from '../../lib/errors.js';
import { parseForEngine, readRequestBody } from '../../engine/http/body.js';
import type { RouteHandler } from '../exchange.js';

/** Versions of the API before 1.42 do not know cluster volumes, and ignore this part of a request. */
const CLUSTER_VOLUMES_SINCE_MINOR_VERSION = 42;

export const createVolume: RouteHandler = async ({ engine, request, response, url, apiVersion, api }) => {
  const bytes = await readRequestBody(request);
  if (api >= CLUSTER_VOLUMES_SINCE_MINOR_VERSION && isClusterVolume(bytes)) throw swarmError('CLUSTER_VOLUME', {});
  await engine.forward(request, response, await engine.buildVersionedPath(url, apiVersion), bytes);
  return undefined;
};

/** In Docker's API, only cluster volumes can be updated. */
export const updateVolume: RouteHandler = () => Promise.reject(swarmError('CLUSTER_VOLUME', {}));

function isClusterVolume(body: Buffer): boolean {
  const { ClusterVolumeSpec: spec } = (parseForEngine(body) ?? {}) as { ClusterVolumeSpec?: unknown };
  return spec !== undefined && spec !== null;
}
