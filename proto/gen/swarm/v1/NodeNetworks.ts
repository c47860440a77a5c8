// Original file: proto/network-check.proto

import type { Long } from '@grpc/proto-loader';

export interface NodeNetworksInput {
  'node_id'?: (string);
  'hostname'?: (string);
  'facts'?: (number | string | Long);
  'missing'?: (string)[];
  'surplus'?: (string)[];
  'err'?: (string);
  'notes'?: (string)[];
}

export interface NodeNetworks {
  'node_id': (string);
  'hostname': (string);
  'facts': (number);
  'missing': (string)[];
  'surplus': (string)[];
  'err': (string);
  'notes': (string)[];
}
