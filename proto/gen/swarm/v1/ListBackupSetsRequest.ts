// Original file: proto/stack-backup.proto


export interface ListBackupSetsRequestInput {
  'stack'?: (string);
  'target'?: (string);
}

export interface ListBackupSetsRequest {
  'stack': (string);
  'target': (string);
}
