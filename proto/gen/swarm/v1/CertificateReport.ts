// Original file: proto/route.proto


// Original file: proto/route.proto

export const _swarm_v1_CertificateReport_State = {
  pending: 'pending',
  valid: 'valid',
  overdue: 'overdue',
  expired: 'expired',
} as const;

export type _swarm_v1_CertificateReport_StateInput =
  | 'pending'
  | 0
  | 'valid'
  | 1
  | 'overdue'
  | 2
  | 'expired'
  | 3

export type _swarm_v1_CertificateReport_State = typeof _swarm_v1_CertificateReport_State[keyof typeof _swarm_v1_CertificateReport_State]

export interface CertificateReportInput {
  'state'?: (_swarm_v1_CertificateReport_StateInput);
  'issuer'?: (string);
  'not_after'?: (string);
  'problem'?: (string);
  'next_attempt'?: (string);
}

export interface CertificateReport {
  'state': (_swarm_v1_CertificateReport_State);
  'issuer': (string);
  'not_after': (string);
  'problem': (string);
  'next_attempt': (string);
}
