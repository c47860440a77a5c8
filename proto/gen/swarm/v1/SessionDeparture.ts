// Original file: proto/relay.proto


// Original file: proto/relay.proto

export const _swarm_v1_SessionDeparture_Cause = {
  closed: 'closed',
  silent: 'silent',
  invalid: 'invalid',
} as const;

export type _swarm_v1_SessionDeparture_CauseInput =
  | 'closed'
  | 0
  | 'silent'
  | 1
  | 'invalid'
  | 2

export type _swarm_v1_SessionDeparture_Cause = typeof _swarm_v1_SessionDeparture_Cause[keyof typeof _swarm_v1_SessionDeparture_Cause]

export interface SessionDepartureInput {
  'cause'?: (_swarm_v1_SessionDeparture_CauseInput);
  'detail'?: (string);
  'closed_by_host'?: (boolean);
}

export interface SessionDeparture {
  'cause': (_swarm_v1_SessionDeparture_Cause);
  'detail': (string);
  'closed_by_host': (boolean);
}
