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
import type { Service } from '../../../../proto/types.js';
import type { StoreEvent } from '../../../store/types.js';
import { toUserVisibleEvent } from './resources.js';

/** Whether the managers have written one of their own records, which changes nothing that clients can see. */
const isBookkeeping = (old: Service, next: Service): boolean => !isSameMessage(old.pulled_images, next.pulled_images);

export function toDockerEvent(write: StoreEvent): DockerEvent | undefined {
  const { kind, action, object } = write;
  if (kind === 'service' && action === 'update' && isBookkeeping(write.old, object)) return undefined;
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
