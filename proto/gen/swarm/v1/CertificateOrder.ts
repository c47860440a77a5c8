// Original file: proto/route.proto


// Original file: proto/route.proto

export const _swarm_v1_CertificateOrder_Step = {
  placing: 'placing',
  placed: 'placed',
  validating: 'validating',
  finalizing: 'finalizing',
  publishing: 'publishing',
} as const;

export type _swarm_v1_CertificateOrder_StepInput =
  | 'placing'
  | 0
  | 'placed'
  | 1
  | 'validating'
  | 2
  | 'finalizing'
  | 3
  | 'publishing'
  | 4

export type _swarm_v1_CertificateOrder_Step = typeof _swarm_v1_CertificateOrder_Step[keyof typeof _swarm_v1_CertificateOrder_Step]

export interface CertificateOrderInput {
  'step'?: (_swarm_v1_CertificateOrder_StepInput);
  'since'?: (string);
  'issuer_id'?: (string);
  'profile'?: (string);
  'key'?: (string);
  'replaces'?: (string);
  'url'?: (string);
  'poll_at'?: (string);
  'sight'?: (string);
  'is_accepted'?: (boolean);
  'proof_name'?: (string);
}

export interface CertificateOrder {
  'step': (_swarm_v1_CertificateOrder_Step);
  'since': (string);
  'issuer_id': (string);
  'profile': (string);
  'key': (string);
  'replaces': (string);
  'url': (string);
  'poll_at': (string);
  'sight': (string);
  'is_accepted': (boolean);
  'proof_name': (string);
}
