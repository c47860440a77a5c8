// Original file: proto/backup.proto

import type { Long } from '@grpc/proto-loader';

export interface ExtractBackupResponseInput {
  'snapshot'?: (string);
  'time'?: (string);
  'data'?: (Buffer | Uint8Array | string);
  'bytes'?: (number | string | Long);
}

export interface ExtractBackupResponse {
  'snapshot': (string);
  'time': (string);
  'data': (Buffer);
  'bytes': (number);
}
