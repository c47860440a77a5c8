// Original file: proto/held-repository.proto

import type { Long } from '@grpc/proto-loader';

export interface HeldBackupInput {
  'time'?: (string);
  'snapshot'?: (string);
  'bytes'?: (number | string | Long);
}

export interface HeldBackup {
  'time': (string);
  'snapshot': (string);
  'bytes': (number);
}
