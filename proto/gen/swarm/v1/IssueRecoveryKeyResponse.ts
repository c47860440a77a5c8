// Original file: proto/backup.proto


export interface IssueRecoveryKeyResponseInput {
  'recovery_key'?: (string);
  'cluster_id'?: (string);
}

export interface IssueRecoveryKeyResponse {
  'recovery_key': (string);
  'cluster_id': (string);
}
