// Original file: proto/backup.proto


export interface IssueRecoveryKeyRequestInput {
  'rotate'?: (boolean);
}

export interface IssueRecoveryKeyRequest {
  'rotate': (boolean);
}
