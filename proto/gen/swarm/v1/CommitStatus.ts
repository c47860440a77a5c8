// Original file: proto/commit-status.proto


// Original file: proto/commit-status.proto

export const _swarm_v1_CommitStatus_State = {
  running: 'running',
  waiting: 'waiting',
  succeeded: 'succeeded',
  failed: 'failed',
  cancelled: 'cancelled',
} as const;

export type _swarm_v1_CommitStatus_StateInput =
  | 'running'
  | 0
  | 'waiting'
  | 1
  | 'succeeded'
  | 2
  | 'failed'
  | 3
  | 'cancelled'
  | 4

export type _swarm_v1_CommitStatus_State = typeof _swarm_v1_CommitStatus_State[keyof typeof _swarm_v1_CommitStatus_State]

export interface CommitStatusInput {
  'commit'?: (string);
  'state'?: (_swarm_v1_CommitStatus_StateInput);
  'description'?: (string);
  'due_at'?: (string);
  'failures'?: (number);
  'failure'?: (string);
}

export interface CommitStatus {
  'commit': (string);
  'state': (_swarm_v1_CommitStatus_State);
  'description': (string);
  'due_at': (string);
  'failures': (number);
  'failure': (string);
}
