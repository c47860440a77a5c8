/**
 * Checks and forwards `POST /images/load`. An archive can give its images any names, including the names of images that
 * services run.
 */
import type { ServerResponse } from 'node:http';
import type { Readable } from 'node:stream';
import type { SavedImage } from '../../engine/images/archive.js';
import { restrictArchiveImageNames } from '../../engine/images/confined-archive.js';
import {
  createContentReader,
  parseLayerIds,
  listPossibleContentDigests,
  type ImageArchivePart,
} from '../../engine/images/content-digest.js';
import { createVerifyingReader } from '../../engine/images/layer-digests.js';
import { inspectArchiveInTransit } from '../../engine/images/watched-archive.js';
import type { EngineProxy } from '../../engine/proxy/proxy.js';
import { sendEngineReply } from '../../engine/proxy/translate.js';
import { swarmError } from '../../lib/errors.js';
import type { AccessChecker } from '../../model/cluster-api.js';
import { checkBuiltName } from '../../model/image/built.js';
import type { GrantHolder } from '../../proto/rpc/caller.js';
import type { ApiRequest } from './destination.js';

export const isImageLoad = ({ request, target }: ApiRequest): boolean =>
  request.method === 'POST' && target.path === '/images/load';

export interface ImageLoadRequest {
  incoming: ApiRequest;
  response: ServerResponse;
  engine: EngineProxy;
  /**
   * Called with the image names in an accepted archive, before the engine receives the archive's end. The list is empty
   * if the archive is unreadable or has no names.
   */
  record: (images: string[]) => void;
}

/**
 * Forwards an administrator's archive. If `isForAgent`, a node's agent receives the archive and checks its content, so
 * only its names are read here. An unreadable archive, such as a compressed one, is forwarded unchecked (`isLenient`).
 */
export function forwardAdminLoad(
  load: ImageLoadRequest,
  { path, isForAgent }: { path: string; isForAgent: boolean },
): Promise<void> {
  const { incoming, response, engine, record } = load;
  const upload = isForAgent
    ? inspectArchiveInTransit(incoming.request, {
        read: () => Promise.resolve({}),
        accept: (images) => record(listImageNames(images)),
        isLenient: true,
      })
    : withArchiveChecks(incoming.request, load, true);
  return engine.forward(incoming.request, response, path, upload);
}

/**
 * Forwards the archive of a user whose role is below `admin`, if the user may use all image names in it. `user` has the
 * user's name and role.
 */
export async function forwardNonAdminLoad(
  load: ImageLoadRequest,
  user: GrantHolder,
  getAccessChecker: () => Pick<AccessChecker, 'checkImageName'>,
): Promise<void> {
  const { request, target, call } = load.incoming;
  const nameCheckedArchive = restrictArchiveImageNames(request, (image) =>
    getAccessChecker().checkImageName(user, image),
  );
  const upload = withArchiveChecks(nameCheckedArchive, load, false);
  const options = {
    apiVersion: target.apiVersion,
    upload,
    headers: { 'Content-Type': 'application/x-tar' },
    signal: call.signal,
  };
  try {
    sendEngineReply(load, await load.engine.client.fetch('POST', '/images/load?quiet=1', options));
  } catch (error) {
    throw upload.errored ?? error;
  } finally {
    upload.destroy();
    nameCheckedArchive.destroy();
    request.resume(); // clients read the response only after sending the whole body
  }
}

/**
 * Returns the archive as a stream that fails if a check fails. Images that `stack deploy --build` makes are named after
 * a digest of their content, and must match that name. A multi-platform image has one such name for each platform, and
 * the query parameter `variants` lists them. `isTrusted` is true for an administrator's archive, whose layers are not
 * verified.
 */
function withArchiveChecks(archive: Readable, { incoming, record }: ImageLoadRequest, isTrusted: boolean): Readable {
  const platformImageNames = incoming.target.query.get('variants');
  const accept = (images: SavedImage<ImageArchivePart>[]): void => {
    for (const image of images) {
      if (!isTrusted) checkLayersSent(image);
      for (const name of image.names)
        checkBuiltName(name, {
          digests: () => listPossibleContentDigests(image),
          variants: platformImageNames,
          isTrusted,
        });
    }
    record(listImageNames(images));
  };
  return inspectArchiveInTransit(archive, {
    read: isTrusted ? createContentReader() : createVerifyingReader(),
    accept,
    isLenient: isTrusted,
  });
}

/**
 * Requires the content of every layer. An engine that already has a layer does not read the layer's file, so a dummy
 * file would give access to another stack's layer.
 */
function checkLayersSent({ names, config, layers }: SavedImage<ImageArchivePart>): void {
  if (parseLayerIds(config.text ?? '')?.some((_, index) => layers[index]?.bytes === undefined))
    throw swarmError('LAYER_UNCHECKED', { image: names[0] ?? '' });
}

const listImageNames = (images: readonly SavedImage<unknown>[]): string[] => images.flatMap(({ names }) => names);
