// Original file: proto/follow.proto


// Original file: proto/follow.proto

export const _swarm_v1_ControlStackFollowRequest_Action = {
  check: 'check',
  pause: 'pause',
  resume: 'resume',
  approve: 'approve',
  pull: 'pull',
} as const;

export type _swarm_v1_ControlStackFollowRequest_ActionInput =
  | 'check'
  | 0
  | 'pause'
  | 1
  | 'resume'
  | 2
  | 'approve'
  | 3
  | 'pull'
  | 4

export type _swarm_v1_ControlStackFollowRequest_Action = typeof _swarm_v1_ControlStackFollowRequest_Action[keyof typeof _swarm_v1_ControlStackFollowRequest_Action]

export interface ControlStackFollowRequestInput {
  'stack'?: (string);
  'action'?: (_swarm_v1_ControlStackFollowRequest_ActionInput);
  'commit'?: (string);
}

export interface ControlStackFollowRequest {
  'stack': (string);
  'action': (_swarm_v1_ControlStackFollowRequest_Action);
  'commit': (string);
}
