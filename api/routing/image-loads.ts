/**
 * Checks and forwards `POST /images/load`. An archive can give its images any names, including the names of images that
 * services run.
 */
import type { ServerResponse } from 'node:http';
import type { Readable } from 'node:stream';
import type { SavedImage } from '../../engine/images/archive.js';
import { confineArchive } from '../../engine/images/confined-archive.js';
import { contentReader, layersIn, provenDigests, type ContentPart } from '../../engine/images/content-digest.js';
import { provingReader } from '../../engine/images/layer-digests.js';
import { watchedArchive } from '../../engine/images/watched-archive.js';
import type { EngineProxy } from '../../engine/proxy/proxy.js';
import { pass } from '../../engine/proxy/translated.js';
import { swarmError } from '../../lib/errors.js';
import type { Holders } from '../../model/cluster-api.js';
import { checkBuiltName } from '../../model/image/built.js';
import type { Holder } from '../../proto/rpc/caller.js';
import type { Asked } from './destination.js';

export const isImageLoad = ({ request, target }: Asked): boolean =>
  request.method === 'POST' && target.path === '/images/load';

export interface Load {
  asked: Asked;
  response: ServerResponse;
  engine: EngineProxy;
  /**
   * Called with the image names in an accepted archive, before the engine receives the archive's end. The list is empty
   * if the archive is unreadable or has no names.
   */
  record: (images: string[]) => void;
}

/** Forwards an administrator's archive. If `isForAgent`, a node's agent receives the archive and checks its content. */
export function passLoad(load: Load, { path, isForAgent }: { path: string; isForAgent: boolean }): Promise<void> {
  const { asked, response, engine, record } = load;
  const upload = isForAgent
    ? watchedArchive(asked.request, {
        read: () => Promise.resolve({}),
        accept: (images) => record(namesOf(images)),
        isLenient: true,
      })
    : checked(asked.request, load, true);
  return engine.forward(asked.request, response, path, upload);
}

/**
 * Forwards the archive of a user whose role is below `admin`. The archive is checked here, since the node may run an
 * older version.
 */
export async function confinedLoad(
  load: Load,
  holder: Holder,
  holders: () => Pick<Holders, 'checkImageName'>,
): Promise<void> {
  const { request, target, call } = load.asked;
  const confined = confineArchive(request, (image) => holders().checkImageName(holder, image));
  const upload = checked(confined, load, false);
  const options = {
    asked: target.asked,
    upload,
    headers: { 'Content-Type': 'application/x-tar' },
    signal: call.signal,
  };
  try {
    pass(load, await load.engine.client.ask('POST', '/images/load?quiet=1', options));
  } catch (error) {
    throw upload.errored ?? error;
  } finally {
    upload.destroy();
    confined.destroy();
    request.resume(); // clients read the response only after sending the whole body
  }
}

function checked(archive: Readable, { asked, record }: Load, isTrusted: boolean): Readable {
  const variants = asked.target.query.get('variants');
  const accept = (images: SavedImage<ContentPart>[]): void => {
    for (const image of images) {
      if (!isTrusted) checkLayersSent(image);
      for (const name of image.names)
        checkBuiltName(name, { digests: () => provenDigests(image), variants, isTrusted });
    }
    record(namesOf(images));
  };
  return watchedArchive(archive, { read: isTrusted ? contentReader() : provingReader(), accept, isLenient: isTrusted });
}

/**
 * Requires the content of every layer. An engine that already has a layer does not read the layer's file, so a dummy
 * file would give access to another stack's layer.
 */
function checkLayersSent({ names, config, layers }: SavedImage<ContentPart>): void {
  if (layersIn(config.text ?? '')?.some((_, index) => layers[index]?.bytes === undefined))
    throw swarmError('LAYER_UNCHECKED', { image: names[0] ?? '' });
}

const namesOf = (images: readonly SavedImage<unknown>[]): string[] => images.flatMap(({ names }) => names);
