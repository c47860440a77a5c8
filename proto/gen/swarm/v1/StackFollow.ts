// Original file: proto/follow.proto

import type { VersionInput as _swarm_v1_VersionInput, Version as _swarm_v1_Version } from '../../swarm/v1/Version.js';
import type { FollowSpecInput as _swarm_v1_FollowSpecInput, FollowSpec as _swarm_v1_FollowSpec } from '../../swarm/v1/FollowSpec.js';
import type { FollowCredentialsInput as _swarm_v1_FollowCredentialsInput, FollowCredentials as _swarm_v1_FollowCredentials } from '../../swarm/v1/FollowCredentials.js';
import type { FollowPauseInput as _swarm_v1_FollowPauseInput, FollowPause as _swarm_v1_FollowPause } from '../../swarm/v1/FollowPause.js';
import type { FollowAttemptInput as _swarm_v1_FollowAttemptInput, FollowAttempt as _swarm_v1_FollowAttempt } from '../../swarm/v1/FollowAttempt.js';
import type { FollowApprovalInput as _swarm_v1_FollowApprovalInput, FollowApproval as _swarm_v1_FollowApproval } from '../../swarm/v1/FollowApproval.js';
import type { FetchFailureInput as _swarm_v1_FetchFailureInput, FetchFailure as _swarm_v1_FetchFailure } from '../../swarm/v1/FetchFailure.js';
import type { CommitStatusQueueInput as _swarm_v1_CommitStatusQueueInput, CommitStatusQueue as _swarm_v1_CommitStatusQueue } from '../../swarm/v1/CommitStatusQueue.js';
import type { WaitingCommitInput as _swarm_v1_WaitingCommitInput, WaitingCommit as _swarm_v1_WaitingCommit } from '../../swarm/v1/WaitingCommit.js';
import type { Long } from '@grpc/proto-loader';

export interface StackFollowInput {
  'id'?: (string);
  'version'?: (_swarm_v1_VersionInput | null);
  'created_at'?: (string);
  'updated_at'?: (string);
  'spec'?: (_swarm_v1_FollowSpecInput | null);
  'credentials'?: (_swarm_v1_FollowCredentialsInput | null);
  'deploy_key'?: (string);
  'host_key'?: (string);
  'has_token'?: (boolean);
  'registries'?: (string)[];
  'pause'?: (_swarm_v1_FollowPauseInput | null);
  'attempt'?: (_swarm_v1_FollowAttemptInput | null);
  'tried_commit'?: (string);
  'approval'?: (_swarm_v1_FollowApprovalInput | null);
  'fetch_failure'?: (_swarm_v1_FetchFailureInput | null);
  'checks_requested'?: (number | string | Long);
  'checks_done'?: (number | string | Long);
  'epoch'?: (string);
  'status_queue'?: (_swarm_v1_CommitStatusQueueInput | null);
  'earlier'?: (_swarm_v1_FollowAttemptInput)[];
  'retry_after_revision'?: (number | string | Long);
  'waiting'?: (_swarm_v1_WaitingCommitInput | null);
  'pulls_images'?: (boolean);
}

export interface StackFollow {
  'id': (string);
  'version': (_swarm_v1_Version | null);
  'created_at': (string);
  'updated_at': (string);
  'spec': (_swarm_v1_FollowSpec | null);
  'credentials': (_swarm_v1_FollowCredentials | null);
  'deploy_key': (string);
  'host_key': (string);
  'has_token': (boolean);
  'registries': (string)[];
  'pause': (_swarm_v1_FollowPause | null);
  'attempt': (_swarm_v1_FollowAttempt | null);
  'tried_commit': (string);
  'approval': (_swarm_v1_FollowApproval | null);
  'fetch_failure': (_swarm_v1_FetchFailure | null);
  'checks_requested': (number);
  'checks_done': (number);
  'epoch': (string);
  'status_queue': (_swarm_v1_CommitStatusQueue | null);
  'earlier': (_swarm_v1_FollowAttempt)[];
  'retry_after_revision': (number);
  'waiting': (_swarm_v1_WaitingCommit | null);
  'pulls_images': (boolean);
}
