// Original file: proto/image.proto


// Original file: proto/image.proto

export const _swarm_v1_NodeImage_Presence = {
  undetermined: 'undetermined',
  present: 'present',
  arriving: 'arriving',
  unobtainable: 'unobtainable',
} as const;

export type _swarm_v1_NodeImage_PresenceInput =
  | 'undetermined'
  | 0
  | 'present'
  | 1
  | 'arriving'
  | 2
  | 'unobtainable'
  | 3

export type _swarm_v1_NodeImage_Presence = typeof _swarm_v1_NodeImage_Presence[keyof typeof _swarm_v1_NodeImage_Presence]

export interface NodeImageInput {
  'name'?: (string);
  'obstacle'?: (string);
  'presence'?: (_swarm_v1_NodeImage_PresenceInput);
}

export interface NodeImage {
  'name': (string);
  'obstacle': (string);
  'presence': (_swarm_v1_NodeImage_Presence);
}
