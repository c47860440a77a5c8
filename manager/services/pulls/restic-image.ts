/** Brings restic's image to a node before each call that runs it. A call with an upload could not be repeated later. */
import type { CallName, RequestOf } from '../../../model/volume/calls/calls.js';
import { DEFAULT_RESTIC_IMAGE } from '../../../model/volume/repository.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import type { ImageSources } from './sources.js';

type AnyRequest = RequestOf<CallName>;

/** Returns the same calls. If a node has the image only by its pin or as a copy, the request gets that name. */
export function supplyResticImage(sources: ImageSources, callNode: CallNode): CallNode {
  return async (nodeId, name, request, options) => {
    const image = readImage(request);
    if (image === undefined) return callNode(nodeId, name, request, options);
    const named = image || DEFAULT_RESTIC_IMAGE;
    // Without one, the node pulls the tag, and reports why that fails.
    const held = (await sources.supplySystemImage(named, nodeId, { mayPull: true, signal: options.signal })) ?? named;
    return callNode(nodeId, name, held === named ? request : { ...request, ...replaceImage(request, held) }, options);
  };
}

/** Returns "" for the default, and undefined if the call does not run restic's image. */
function readImage(request: AnyRequest): string | undefined {
  if ('repository' in request) return request.repository.target.image;
  if ('target' in request) return request.target.image;
  return 'archive' in request && 'image' in request ? request.image : undefined;
}

function replaceImage(request: AnyRequest, image: string): object {
  if ('repository' in request)
    return { repository: { ...request.repository, target: { ...request.repository.target, image } } };
  return 'target' in request ? { target: { ...request.target, image } } : { image };
}
