/**
 * A node that cannot pull a task's image may get it from another node. That must not give a service access to an image
 * that its own registry credentials could not pull.
 */
import { findPullRecord } from '../../../model/image/pulled.js';
import type { PulledImage } from '../../../proto/gen/swarm/v1/PulledImage.js';
import type { Task } from '../../../proto/types.js';
import type { StoreView } from '../../store/kinds.js';

/**
 * Returns the task's pull record: the stored proof that the registry has shown the image to the service's credentials.
 * Only a task with such a record may get its image from another node. A one-off task of `swarm run` uses the record of
 * the service that it was started from (`run.service_id`).
 */
export const findTaskPullRecord = (
  { services }: Pick<StoreView, 'services'>,
  { service_id, run, spec }: Pick<Task, 'service_id' | 'spec' | 'run'>,
): PulledImage | undefined => findPullRecord(services.get(run?.service_id ?? service_id), spec);

/**
 * Pulls the task's image onto a node, or copies it from another node. Returns whether the node has the image
 * afterwards. Does nothing if the task has no pull record.
 */
export type PullOrCopy = (task: Task, nodeId: string, signal: AbortSignal) => Promise<boolean>;
