// Original file: proto/backup.proto

import type { Long } from '@grpc/proto-loader';

export interface BackupSnapshotInput {
  'id'?: (string);
  'time'?: (string);
  'kind'?: (string);
  'bytes'?: (number | string | Long);
  'node'?: (string);
  'suspect'?: (boolean);
}

export interface BackupSnapshot {
  'id': (string);
  'time': (string);
  'kind': (string);
  'bytes': (number);
  'node': (string);
  'suspect': (boolean);
}
