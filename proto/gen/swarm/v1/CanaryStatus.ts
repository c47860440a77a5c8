// Original file: proto/service.proto


// Original file: proto/service.proto

export const _swarm_v1_CanaryStatus_Phase = {
  starting: 'starting',
  holding: 'holding',
  switched: 'switched',
  promoted: 'promoted',
} as const;

export type _swarm_v1_CanaryStatus_PhaseInput =
  | 'starting'
  | 0
  | 'holding'
  | 1
  | 'switched'
  | 2
  | 'promoted'
  | 3

export type _swarm_v1_CanaryStatus_Phase = typeof _swarm_v1_CanaryStatus_Phase[keyof typeof _swarm_v1_CanaryStatus_Phase]

export interface CanaryStatusInput {
  'phase'?: (_swarm_v1_CanaryStatus_PhaseInput);
  'since'?: (string);
}

export interface CanaryStatus {
  'phase': (_swarm_v1_CanaryStatus_Phase);
  'since': (string);
}
