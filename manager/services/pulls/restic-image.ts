/** Brings restic's image to a node before each call that runs it. A call with an upload could not be repeated later. */
import { findSystemImage } from '../../../model/image/system-images.js';
import type { CallName, RequestOf } from '../../../model/volume/calls/calls.js';
import { DEFAULT_RESTIC_IMAGE } from '../../../model/volume/repository.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import type { StoreView } from '../../store/kinds.js';
import type { ImageSources } from './sources.js';

type AnyRequest = RequestOf<CallName>;

/** Returns the same calls. If a node has the image only by its pin or as a copy, the request gets that name. */
export function supplyResticImage(view: StoreView, sources: ImageSources, callNode: CallNode): CallNode {
  return async (nodeId, name, request, options) => {
    const image = readImage(request);
    const pinned = image === undefined ? undefined : findSystemImage(view.cluster(), image || DEFAULT_RESTIC_IMAGE);
    const isReady = view.nodes.get(nodeId)?.status.state === 'ready';
    if (!pinned || !isReady) return callNode(nodeId, name, request, options);
    const holding =
      (await sources.find(nodeId, pinned.image, options.signal)) ??
      (await sources.pullOrCopySystemImage(pinned, nodeId, options.signal));
    // Without one, the node pulls the tag, and reports why that fails.
    return callNode(nodeId, name, holding ? { ...request, ...replaceImage(request, holding.name) } : request, options);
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
