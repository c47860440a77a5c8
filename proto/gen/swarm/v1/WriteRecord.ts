// Original file: proto/host-path.proto

import type { Long } from '@grpc/proto-loader';

export interface WriteRecordInput {
  'service'?: (string);
  'target'?: (string);
  'volume'?: (string);
  'path'?: (string);
  'is_project_folder'?: (boolean);
  'epoch'?: (number | string | Long);
  'last_write'?: (string);
  'in_use'?: (boolean);
  'stack'?: (string);
  'database'?: (string);
}

export interface WriteRecord {
  'service': (string);
  'target': (string);
  'volume': (string);
  'path': (string);
  'is_project_folder': (boolean);
  'epoch': (number);
  'last_write': (string);
  'in_use': (boolean);
  'stack': (string);
  'database': (string);
}
