// Original file: proto/task-stop.proto


// Original file: proto/task-stop.proto

export const _swarm_v1_MemberWait_State = {
  starting: 'starting',
  stopping: 'stopping',
  not_ready: 'not_ready',
  down: 'down',
  stopped: 'stopped',
} as const;

export type _swarm_v1_MemberWait_StateInput =
  | 'starting'
  | 0
  | 'stopping'
  | 1
  | 'not_ready'
  | 2
  | 'down'
  | 3
  | 'stopped'
  | 4

export type _swarm_v1_MemberWait_State = typeof _swarm_v1_MemberWait_State[keyof typeof _swarm_v1_MemberWait_State]

export interface MemberWaitInput {
  'name'?: (string);
  'service'?: (string);
  'state'?: (_swarm_v1_MemberWait_StateInput);
  'since'?: (string);
}

export interface MemberWait {
  'name': (string);
  'service': (string);
  'state': (_swarm_v1_MemberWait_State);
  'since': (string);
}
