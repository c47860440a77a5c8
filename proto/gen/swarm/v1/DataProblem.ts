// Original file: proto/requests.proto


// Original file: proto/requests.proto

export const _swarm_v1_DataProblem_Kind = {
  warning: 'warning',
  second_server: 'second_server',
} as const;

export type _swarm_v1_DataProblem_KindInput =
  | 'warning'
  | 0
  | 'second_server'
  | 1

export type _swarm_v1_DataProblem_Kind = typeof _swarm_v1_DataProblem_Kind[keyof typeof _swarm_v1_DataProblem_Kind]

export interface DataProblemInput {
  'kind'?: (_swarm_v1_DataProblem_KindInput);
  'text'?: (string);
}

export interface DataProblem {
  'kind': (_swarm_v1_DataProblem_Kind);
  'text': (string);
}
