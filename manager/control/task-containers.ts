/** What the Docker API needs of a manager to reach the containers of tasks. */
import type { Clock } from '../../lib/clock.js';
import { runInSlices } from '../../lib/slices.js';
import type { TaskContainerAccess } from '../../model/cluster-api.js';
import { findContainer, findNode, listContainers, explainVolumeCopyDenial } from '../rules/objects/containers.js';
import { syncAndAuthorize, type AuthorizeOptions } from './authorize.js';

export interface TaskContainerOptions extends AuthorizeOptions {
  clock: Clock;
  /** Publishes and receives the audit events for access to containers, such as `swarm exec`. */
  auditEvents: Pick<TaskContainerAccess, 'publishAuditEvent' | 'onAuditEvent' | 'recordImageLoad'>;
  dial: TaskContainerAccess['dial'];
}

export function createTaskContainers(options: TaskContainerOptions): TaskContainerAccess {
  const { store, clock } = options;
  return {
    find: (ref) => findContainer(store.view, ref),
    list: async (refs, call) => {
      await syncAndAuthorize(options, call, 'managers');
      return runInSlices(listContainers(store.view, refs), clock, call.signal);
    },
    findVolumeRefusal: (name) => explainVolumeCopyDenial(store.view, name),
    findNode: (ref) => findNode(store.view, ref),
    dial: options.dial,
    publishAuditEvent: (event) => options.auditEvents.publishAuditEvent(event),
    recordImageLoad: (load) => options.auditEvents.recordImageLoad(load),
    onAuditEvent: (listener) => options.auditEvents.onAuditEvent(listener),
  };
}
