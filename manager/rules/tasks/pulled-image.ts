import { pullRecordOf } from '../../../model/image/pulled.js';
import type { PulledImage } from '../../../proto/gen/swarm/v1/PulledImage.js';
import type { Task } from '../../../proto/types.js';
import type { StoreView } from '../../store/kinds.js';

/** Returns the proof that the task may get its image from another node. */
export const pullRecordFor = (
  { services }: Pick<StoreView, 'services'>,
  { service_id, run, spec }: Pick<Task, 'service_id' | 'spec' | 'run'>,
): PulledImage | undefined => pullRecordOf(services.get(run?.service_id ?? service_id), spec);

/** Returns whether the node has the task's image afterwards. Without such a proof, it does nothing. */
export type PullOrCopy = (task: Task, nodeId: string, signal: AbortSignal) => Promise<boolean>;
