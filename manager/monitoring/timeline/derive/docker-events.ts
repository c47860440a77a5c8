/** Converts a store write into an event of the Docker API. */
import {
  dockerEvent,
  faceOf,
  faceOfNode,
  faceOfService,
  type DockerEvent,
} from '../../../../model/timeline/docker-events.js';
import { sameMessage } from '../../../../proto/objects.js';
import type { StoreEvent } from '../../../store/types.js';
import { asUsersSee } from './resources.js';

export function dockerEventOf(write: StoreEvent): DockerEvent | undefined {
  const { kind, action, object } = write;
  // A write of `pulled_images` changes nothing that clients can see.
  if (kind === 'service' && action === 'update' && !sameMessage(write.old.pulled_images, object.pulled_images))
    return undefined;
  if (kind === 'service')
    return dockerEvent(action, faceOfService(object), action === 'update' ? faceOfService(write.old) : undefined);
  if (kind === 'node')
    return dockerEvent(action, faceOfNode(object), action === 'update' ? faceOfNode(write.old) : undefined);
  const seen = kind === 'network' ? write : (kind === 'secret' || kind === 'config') && asUsersSee(write);
  return seen ? dockerEvent(seen.action, faceOf(kind, seen.object)) : undefined;
}
