// Original file: proto/commit-status.proto

import type { CommitStatusInput as _swarm_v1_CommitStatusInput, CommitStatus as _swarm_v1_CommitStatus } from '../../swarm/v1/CommitStatus.js';
import type { Long } from '@grpc/proto-loader';

export interface CommitStatusQueueInput {
  'target'?: (string);
  'statuses'?: (_swarm_v1_CommitStatusInput)[];
  'provider'?: (string);
  'limited_until'?: (string);
  'checks_requested'?: (number | string | Long);
}

export interface CommitStatusQueue {
  'target': (string);
  'statuses': (_swarm_v1_CommitStatus)[];
  'provider': (string);
  'limited_until': (string);
  'checks_requested': (number);
}
