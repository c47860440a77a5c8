// Original file: proto/run.proto


// Original file: proto/run.proto

export const _swarm_v1_PrepareRunRequest_Volumes = {
  volumes_auto: 'volumes_auto',
  volumes_write: 'volumes_write',
  volumes_none: 'volumes_none',
} as const;

export type _swarm_v1_PrepareRunRequest_VolumesInput =
  | 'volumes_auto'
  | 0
  | 'volumes_write'
  | 1
  | 'volumes_none'
  | 2

export type _swarm_v1_PrepareRunRequest_Volumes = typeof _swarm_v1_PrepareRunRequest_Volumes[keyof typeof _swarm_v1_PrepareRunRequest_Volumes]

export interface PrepareRunRequestInput {
  'ref'?: (string);
  'args'?: (string)[];
  'entrypoint'?: (string)[];
  'env'?: (string)[];
  'user'?: (string);
  'dir'?: (string);
  'tty'?: (boolean);
  'volumes'?: (_swarm_v1_PrepareRunRequest_VolumesInput);
}

export interface PrepareRunRequest {
  'ref': (string);
  'args': (string)[];
  'entrypoint': (string)[];
  'env': (string)[];
  'user': (string);
  'dir': (string);
  'tty': (boolean);
  'volumes': (_swarm_v1_PrepareRunRequest_Volumes);
}
