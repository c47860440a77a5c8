// Original file: proto/volume.proto

import type { Long } from '@grpc/proto-loader';

export interface SuspectBackupInput {
  'snapshot'?: (string);
  'began_at'?: (string);
  'bytes'?: (number | string | Long);
}

export interface SuspectBackup {
  'snapshot': (string);
  'began_at': (string);
  'bytes': (number);
}
