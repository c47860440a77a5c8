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
  'device'?: (string);
  'data_folder'?: (string);
  'start_epoch'?: (number | string | Long);
  'change_epoch'?: (number | string | Long);
  'former_name'?: (string);
  'has_database_file'?: (boolean);
  '_has_database_file'?: "has_database_file";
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
  'device': (string);
  'data_folder': (string);
  'start_epoch': (number);
  'change_epoch': (number);
  'former_name': (string);
  'has_database_file'?: (boolean);
}
