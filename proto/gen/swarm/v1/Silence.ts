// Original file: proto/alert.proto

import type { VersionInput as _swarm_v1_VersionInput, Version as _swarm_v1_Version } from '../../swarm/v1/Version.js';

// Original file: proto/alert.proto

export const _swarm_v1_Silence_Scope = {
  cluster: 'cluster',
  service: 'service',
  stack: 'stack',
  node: 'node',
} as const;

export type _swarm_v1_Silence_ScopeInput =
  | 'cluster'
  | 0
  | 'service'
  | 1
  | 'stack'
  | 2
  | 'node'
  | 3

export type _swarm_v1_Silence_Scope = typeof _swarm_v1_Silence_Scope[keyof typeof _swarm_v1_Silence_Scope]

export interface SilenceInput {
  'id'?: (string);
  'version'?: (_swarm_v1_VersionInput | null);
  'created_at'?: (string);
  'updated_at'?: (string);
  'scope'?: (_swarm_v1_Silence_ScopeInput);
  'name'?: (string);
  'until'?: (string);
  'comment'?: (string);
  'author'?: (string);
}

export interface Silence {
  'id': (string);
  'version': (_swarm_v1_Version | null);
  'created_at': (string);
  'updated_at': (string);
  'scope': (_swarm_v1_Silence_Scope);
  'name': (string);
  'until': (string);
  'comment': (string);
  'author': (string);
}
