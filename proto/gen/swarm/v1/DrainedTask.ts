// Original file: proto/requests.proto


// Original file: proto/requests.proto

export const _swarm_v1_DrainedTask_Fate = {
  moves: 'moves',
  stops: 'stops',
  no_place: 'no_place',
  awaits_volume: 'awaits_volume',
  follows_volume: 'follows_volume',
} as const;

export type _swarm_v1_DrainedTask_FateInput =
  | 'moves'
  | 0
  | 'stops'
  | 1
  | 'no_place'
  | 2
  | 'awaits_volume'
  | 3
  | 'follows_volume'
  | 4

export type _swarm_v1_DrainedTask_Fate = typeof _swarm_v1_DrainedTask_Fate[keyof typeof _swarm_v1_DrainedTask_Fate]

export interface DrainedTaskInput {
  'name'?: (string);
  'fate'?: (_swarm_v1_DrainedTask_FateInput);
  'to_node'?: (string);
  'reason'?: (string);
}

export interface DrainedTask {
  'name': (string);
  'fate': (_swarm_v1_DrainedTask_Fate);
  'to_node': (string);
  'reason': (string);
}
