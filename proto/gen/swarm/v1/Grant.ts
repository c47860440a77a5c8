// Original file: proto/access.proto

import type { VersionInput as _swarm_v1_VersionInput, Version as _swarm_v1_Version } from '../../swarm/v1/Version.js';
import type { Long } from '@grpc/proto-loader';

// Original file: proto/access.proto

export const _swarm_v1_Grant_Credential = {
  link: 'link',
  sign_in: 'sign_in',
  certificate: 'certificate',
} as const;

export type _swarm_v1_Grant_CredentialInput =
  | 'link'
  | 0
  | 'sign_in'
  | 1
  | 'certificate'
  | 2

export type _swarm_v1_Grant_Credential = typeof _swarm_v1_Grant_Credential[keyof typeof _swarm_v1_Grant_Credential]

// Original file: proto/access.proto

export const _swarm_v1_Grant_Role = {
  view: 'view',
  operate: 'operate',
  deploy: 'deploy',
  admin: 'admin',
} as const;

export type _swarm_v1_Grant_RoleInput =
  | 'view'
  | 0
  | 'operate'
  | 1
  | 'deploy'
  | 2
  | 'admin'
  | 3

export type _swarm_v1_Grant_Role = typeof _swarm_v1_Grant_Role[keyof typeof _swarm_v1_Grant_Role]

export interface GrantInput {
  'id'?: (string);
  'version'?: (_swarm_v1_VersionInput | null);
  'created_at'?: (string);
  'updated_at'?: (string);
  'name'?: (string);
  'role'?: (_swarm_v1_Grant_RoleInput);
  'credential'?: (_swarm_v1_Grant_CredentialInput);
  'hash'?: (string);
  'until'?: (string);
  'lifetime'?: (number | string | Long);
  'author'?: (string);
  'epoch'?: (string);
  'stacks'?: (string)[];
  'shared'?: (string)[];
}

export interface Grant {
  'id': (string);
  'version': (_swarm_v1_Version | null);
  'created_at': (string);
  'updated_at': (string);
  'name': (string);
  'role': (_swarm_v1_Grant_Role);
  'credential': (_swarm_v1_Grant_Credential);
  'hash': (string);
  'until': (string);
  'lifetime': (number);
  'author': (string);
  'epoch': (string);
  'stacks': (string)[];
  'shared': (string)[];
}
