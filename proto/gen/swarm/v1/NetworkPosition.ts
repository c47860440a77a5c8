// Original file: proto/dispatcher.proto

import type { Long } from '@grpc/proto-loader';

export interface NetworkPositionInput {
  'source'?: (string);
  'index'?: (number | string | Long);
  'groups'?: (string)[];
  'network_ids'?: (string)[];
}

export interface NetworkPosition {
  'source': (string);
  'index': (number);
  'groups': (string)[];
  'network_ids': (string)[];
}
