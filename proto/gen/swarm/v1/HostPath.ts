// Original file: proto/host-path.proto

import type { Long } from '@grpc/proto-loader';

// Original file: proto/host-path.proto

export const _swarm_v1_HostPath_Content = {
  unknown: 'unknown',
  missing: 'missing',
  empty: 'empty',
  files: 'files',
  file: 'file',
  special: 'special',
} as const;

export type _swarm_v1_HostPath_ContentInput =
  | 'unknown'
  | 0
  | 'missing'
  | 1
  | 'empty'
  | 2
  | 'files'
  | 3
  | 'file'
  | 4
  | 'special'
  | 5

export type _swarm_v1_HostPath_Content = typeof _swarm_v1_HostPath_Content[keyof typeof _swarm_v1_HostPath_Content]

export interface HostPathInput {
  'path'?: (string);
  'content'?: (_swarm_v1_HostPath_ContentInput);
  'shared'?: (boolean);
  'written'?: (boolean);
  'services'?: (string)[];
  'asked_after'?: (number | string | Long);
  'real_path'?: (string);
}

export interface HostPath {
  'path': (string);
  'content': (_swarm_v1_HostPath_Content);
  'shared': (boolean);
  'written': (boolean);
  'services': (string)[];
  'asked_after': (number);
  'real_path': (string);
}
