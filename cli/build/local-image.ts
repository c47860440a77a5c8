/** Finds an image on the machine where the command runs. */
import type { Readable } from 'node:stream';
import type { UrlQuery } from '../../engine/client.js';
import { hasCode, swarmError } from '../../lib/errors.js';
import type { App } from '../app.js';
import { isNotFound, NodeEngineClient } from '../containers/engine.js';
import { getImagePath, type ImageInspectResponse } from '../containers/node-images.js';
import type { ImageStoreReader } from './exported-image.js';
import { createLocalEngineClient, withLocalEngine } from './local-engine.js';
import { readFromImageStore } from './store/read-store.js';

export interface LocalImage {
  /** The image's name, including its tag. */
  name: string;
  inspected: ImageInspectResponse;
  /** Returns the image's archive, as `docker save` does. */
  save(query: UrlQuery): Promise<Readable>;
  /** Reads layers directly from the engine's image store, for the platform that `inspected` shows. */
  readStore?: ImageStoreReader;
}

interface ImageSource {
  get(path: string, query: UrlQuery): Promise<ImageInspectResponse>;
  stream(path: string, query: UrlQuery): Promise<Readable>;
}

/**
 * Looks in the engine that the user's `docker` command uses. If this machine is a node, falls back to the engine behind
 * the node's daemon (swarmd), because the user may have no docker command, or no permission to use it. Throws
 * NOT_FOUND, USAGE, DOCKER_MISSING and DOCKER_UNREACHABLE.
 */
export async function findLocalImage(app: App, image: string): Promise<LocalImage> {
  const docker = createLocalEngineClient(app.io);
  const dockerSource: ImageSource = {
    get: (path, query) => docker.get(path, query),
    stream: (path, query) => docker.stream('GET', path, { query }),
  };
  try {
    const localImage = await findInSource(dockerSource, image);
    return {
      ...localImage,
      readStore: (request) =>
        withLocalEngine(app.io, (engine) => readFromImageStore(engine, localImage.inspected, request)),
    };
  } catch (error) {
    if (!app.endpoint.isLocal || !FALLBACK_ERROR_CODES.some((code) => hasCode(error, code))) throw error;
  }
  const swarmd = new NodeEngineClient(app);
  return findInSource(
    {
      get: (path, query) => swarmd.getFromDaemon(path, query),
      stream: (path, query) => swarmd.streamFromDaemon(path, query),
    },
    image,
  );
}

const FALLBACK_ERROR_CODES = ['NOT_FOUND', 'DOCKER_MISSING', 'DOCKER_UNREACHABLE'] as const;

async function findInSource(source: ImageSource, image: string): Promise<LocalImage> {
  const inspected = await source.get(`${getImagePath(image)}/json`, { manifests: 1 }).catch((error: unknown) => {
    if (!isNotFound(error)) throw error;
    const suggestion = ' on this host: build or pull it first';
    throw swarmError('NOT_FOUND', { kind: 'image', ref: image }, { cause: error, suggestion });
  });
  // Without a tag, the engine would send the images of all tags.
  const taggedName = /:[^/]+$/.test(image) ? image : `${image}:latest`;
  if (!inspected.RepoTags?.some((tag) => taggedName.endsWith(tag)))
    throw swarmError('USAGE', { why: `give the name and tag of the image: services cannot use "${image}"` });
  return { name: taggedName, inspected, save: (query) => source.stream(`${getImagePath(taggedName)}/get`, query) };
}
