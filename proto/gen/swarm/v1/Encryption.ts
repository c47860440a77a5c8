// Original file: proto/encryption.proto


// Original file: proto/encryption.proto

export const _swarm_v1_Encryption_Mode = {
  unset: 'unset',
  off: 'off',
  on: 'on',
  required: 'required',
} as const;

export type _swarm_v1_Encryption_ModeInput =
  | 'unset'
  | 0
  | 'off'
  | 1
  | 'on'
  | 2
  | 'required'
  | 3

export type _swarm_v1_Encryption_Mode = typeof _swarm_v1_Encryption_Mode[keyof typeof _swarm_v1_Encryption_Mode]

export interface EncryptionInput {
}

export interface Encryption {
}
