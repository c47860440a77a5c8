/**
 * Converts a write to the cluster store into an event of the Docker API (`docker events`). Returns undefined if clients
 * get no event for it.
 */
import {
  buildDockerEvent,
  toEventView,
  toNodeEventView,
  toServiceEventView,
  type DockerEvent,
} from '../../../../model/timeline/docker-events.js';
import { isSameMessage } from '../../../../proto/objects.js';
import type { StoreEvent } from '../../../store/types.js';
import { toUserVisibleEvent } from './resources.js';

export function toDockerEvent(write: StoreEvent): DockerEvent | undefined {
  const { kind, action, object } = write;
  // A write of `pulled_images`, which is the managers' own bookkeeping, changes nothing that clients can see.
  if (kind === 'service' && action === 'update' && !isSameMessage(write.old.pulled_images, object.pulled_images))
    return undefined;
  if (kind === 'service')
    return buildDockerEvent(
      action,
      toServiceEventView(object),
      action === 'update' ? toServiceEventView(write.old) : undefined,
    );
  if (kind === 'node')
    return buildDockerEvent(
      action,
      toNodeEventView(object),
      action === 'update' ? toNodeEventView(write.old) : undefined,
    );
  const visible = kind === 'network' ? write : (kind === 'secret' || kind === 'config') && toUserVisibleEvent(write);
  return visible ? buildDockerEvent(visible.action, toEventView(kind, visible.object)) : undefined;
}
