// Original file: proto/stack-backup.proto


export interface BackupStackRequestInput {
  'stack'?: (string);
  'accept'?: (boolean);
}

export interface BackupStackRequest {
  'stack': (string);
  'accept': (boolean);
}
