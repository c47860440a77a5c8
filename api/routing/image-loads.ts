/** POST /images/load. An archive gives its images any names, also those that services run. */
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
  /** Gets the names in an accepted archive, before the engine has its end. None: it is unreadable, or has no names. */
  record: (images: string[]) => void;
}

/** For an administrator. `isForAgent`: a node's agent gets the archive, and checks its content. */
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

/** For a holder below `admin`. Its content is checked here, since the node may have an older version. */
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
    request.resume(); // clients read the answer only after they have sent everything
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

/** An engine that has a layer does not read its file. So any file would do to get the layer of another stack. */
function checkLayersSent({ names, config, layers }: SavedImage<ContentPart>): void {
  if (layersIn(config.text ?? '')?.some((_, index) => layers[index]?.bytes === undefined))
    throw swarmError('LAYER_UNCHECKED', { image: names[0] ?? '' });
}

const namesOf = (images: readonly SavedImage<unknown>[]): string[] => images.flatMap(({ names }) => names);
