/**
 * Makes sure that a node has the image of restic before each call from the manager that runs restic there. Supplying
 * the image only after a failure would not work, since a call with an upload cannot be repeated.
 */
import type { NodeCallName, NodeCallRequest } from '../../../model/volume/calls/calls.js';
import { DEFAULT_RESTIC_IMAGE } from '../../../model/volume/repository.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import type { ImageSources } from './sources.js';

type AnyRequest = NodeCallRequest<NodeCallName>;

/**
 * Wraps `callNode`. If the node has the image only under its pinned digest or under the tag of a copy from another
 * node, the request is changed to use that name.
 */
export function withResticImage(sources: ImageSources, callNode: CallNode): CallNode {
  return async (nodeId, callName, request, options) => {
    const image = readImage(request);
    if (image === undefined) return callNode(nodeId, callName, request, options);
    const requestedImage = image || DEFAULT_RESTIC_IMAGE;
    // If the image cannot be supplied, the node pulls the tag itself, and reports why that fails.
    const localName =
      (await sources.supplySystemImage(requestedImage, nodeId, { mayPull: true, signal: options.signal })) ??
      requestedImage;
    return callNode(
      nodeId,
      callName,
      localName === requestedImage ? request : { ...request, ...replaceImage(request, localName) },
      options,
    );
  };
}

/**
 * Returns the request's restic image, which is usually a setting of its backup `target`: "" for the default, or
 * undefined if the call does not run restic.
 */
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
