// Original file: proto/volume.proto


// Original file: proto/volume.proto

export const _swarm_v1_VolumeReplacement_Kind = {
  choice: 'choice',
  copy: 'copy',
} as const;

export type _swarm_v1_VolumeReplacement_KindInput =
  | 'choice'
  | 0
  | 'copy'
  | 1

export type _swarm_v1_VolumeReplacement_Kind = typeof _swarm_v1_VolumeReplacement_Kind[keyof typeof _swarm_v1_VolumeReplacement_Kind]

export interface VolumeReplacementInput {
  'kind'?: (_swarm_v1_VolumeReplacement_KindInput);
  'at'?: (string);
}

export interface VolumeReplacement {
  'kind': (_swarm_v1_VolumeReplacement_Kind);
  'at': (string);
}
