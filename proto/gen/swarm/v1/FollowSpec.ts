// Original file: proto/follow.proto

import type { Long } from '@grpc/proto-loader';

// Original file: proto/follow.proto

export const _swarm_v1_FollowSpec_Role = {
  deploy: 'deploy',
  admin: 'admin',
} as const;

export type _swarm_v1_FollowSpec_RoleInput =
  | 'deploy'
  | 0
  | 'admin'
  | 1

export type _swarm_v1_FollowSpec_Role = typeof _swarm_v1_FollowSpec_Role[keyof typeof _swarm_v1_FollowSpec_Role]

export interface FollowSpecInput {
  'url'?: (string);
  'branch'?: (string);
  'folder'?: (string);
  'compose_files'?: (string)[];
  'env_files'?: (string)[];
  'profiles'?: (string)[];
  'role'?: (_swarm_v1_FollowSpec_RoleInput);
  'shared'?: (string)[];
  'build_node'?: (string);
  'interval'?: (number | string | Long);
  'ca_certificate'?: (string);
  'web_url'?: (string);
}

export interface FollowSpec {
  'url': (string);
  'branch': (string);
  'folder': (string);
  'compose_files': (string)[];
  'env_files': (string)[];
  'profiles': (string)[];
  'role': (_swarm_v1_FollowSpec_Role);
  'shared': (string)[];
  'build_node': (string);
  'interval': (number);
  'ca_certificate': (string);
  'web_url': (string);
}
