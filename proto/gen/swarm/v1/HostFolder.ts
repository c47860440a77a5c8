// Original file: proto/host-path.proto

import type { Long } from '@grpc/proto-loader';

export interface HostFolderInput {
  'node_id'?: (string);
  'is_file'?: (boolean);
  'bytes'?: (number | string | Long);
  'free_bytes'?: (number | string | Long);
  'obstacle'?: (string);
}

export interface HostFolder {
  'node_id': (string);
  'is_file': (boolean);
  'bytes': (number);
  'free_bytes': (number);
  'obstacle': (string);
}
