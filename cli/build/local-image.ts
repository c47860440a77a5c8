/** Finds an image on the machine where the command runs. */
import type { Readable } from 'node:stream';
import type { Query } from '../../engine/client.js';
import { hasCode, swarmError } from '../../lib/errors.js';
import type { App } from '../app.js';
import { isAbsent, NodeEngine } from '../containers/engine.js';
import { imagePath, type Inspected } from '../containers/node-images.js';
import type { ReadStore } from './exported-image.js';
import { localEngine, withLocalEngine } from './local-engine.js';
import { readStore } from './store/read-store.js';

export interface LocalImage {
  /** The image's name, including its tag. */
  name: string;
  inspected: Inspected;
  /** Returns the image's archive, as `docker save` does. */
  save(query: Query): Promise<Readable>;
  /** Reads layers directly from the engine's image store, for the platform that `inspected` shows. */
  readStore?: ReadStore;
}

interface Source {
  get(path: string, query: Query): Promise<Inspected>;
  stream(path: string, query: Query): Promise<Readable>;
}

/**
 * Looks in the engine of the docker command. On a node, falls back to the engine of swarmd, because the user may have
 * no docker command, or no permission to use it. Throws NOT_FOUND, USAGE, DOCKER_MISSING and DOCKER_UNREACHABLE.
 */
export async function findLocalImage(app: App, image: string): Promise<LocalImage> {
  const docker = localEngine(app.io);
  const ofDocker: Source = {
    get: (path, query) => docker.get(path, query),
    stream: (path, query) => docker.stream('GET', path, { query }),
  };
  try {
    const found = await findIn(ofDocker, image);
    return {
      ...found,
      readStore: (request) => withLocalEngine(app.io, (engine) => readStore(engine, found.inspected, request)),
    };
  } catch (error) {
    if (!app.endpoint.isLocal || !NOT_IN_DOCKER.some((code) => hasCode(error, code))) throw error;
  }
  const swarmd = new NodeEngine(app);
  return findIn(
    { get: (path, query) => swarmd.ofSwarm(path, query), stream: (path, query) => swarmd.streamOfSwarm(path, query) },
    image,
  );
}

const NOT_IN_DOCKER = ['NOT_FOUND', 'DOCKER_MISSING', 'DOCKER_UNREACHABLE'] as const;

async function findIn(source: Source, image: string): Promise<LocalImage> {
  const inspected = await source.get(`${imagePath(image)}/json`, { manifests: 1 }).catch((error: unknown) => {
    if (!isAbsent(error)) throw error;
    const suggestion = ' on this host: build or pull it first';
    throw swarmError('NOT_FOUND', { kind: 'image', ref: image }, { cause: error, suggestion });
  });
  // Without a tag, the engine would send the images of all tags.
  const tagged = /:[^/]+$/.test(image) ? image : `${image}:latest`;
  if (!inspected.RepoTags?.some((tag) => tagged.endsWith(tag)))
    throw swarmError('USAGE', { why: `give the name and tag of the image: services cannot use "${image}"` });
  return { name: tagged, inspected, save: (query) => source.stream(`${imagePath(tagged)}/get`, query) };
}
