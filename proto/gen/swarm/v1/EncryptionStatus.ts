// Original file: proto/encryption.proto

import type { TunnelDetourInput as _swarm_v1_TunnelDetourInput, TunnelDetour as _swarm_v1_TunnelDetour } from '../../swarm/v1/TunnelDetour.js';

// Original file: proto/encryption.proto

export const _swarm_v1_EncryptionStatus_State = {
  unable: 'unable',
  idle: 'idle',
  ready: 'ready',
} as const;

export type _swarm_v1_EncryptionStatus_StateInput =
  | 'unable'
  | 0
  | 'idle'
  | 1
  | 'ready'
  | 2

export type _swarm_v1_EncryptionStatus_State = typeof _swarm_v1_EncryptionStatus_State[keyof typeof _swarm_v1_EncryptionStatus_State]

export interface EncryptionStatusInput {
  'state'?: (_swarm_v1_EncryptionStatus_StateInput);
  'problem'?: (string);
  'addresses'?: (string)[];
  'plain_peers'?: (string)[];
  'detours'?: (_swarm_v1_TunnelDetourInput)[];
}

export interface EncryptionStatus {
  'state': (_swarm_v1_EncryptionStatus_State);
  'problem': (string);
  'addresses': (string)[];
  'plain_peers': (string)[];
  'detours': (_swarm_v1_TunnelDetour)[];
}
