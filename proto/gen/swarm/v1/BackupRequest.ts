// Original file: proto/node.proto


export interface BackupRequestInput {
  'worker_copy'?: (boolean);
}

export interface BackupRequest {
  'worker_copy': (boolean);
}
