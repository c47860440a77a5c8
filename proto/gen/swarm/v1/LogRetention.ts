// Original file: proto/cluster.proto

import type { Long } from '@grpc/proto-loader';

export interface LogRetentionInput {
  'max_age'?: (number | string | Long);
  'max_bytes'?: (number | string | Long);
  'off'?: (boolean);
}

export interface LogRetention {
  'max_age': (number);
  'max_bytes': (number);
  'off': (boolean);
}
