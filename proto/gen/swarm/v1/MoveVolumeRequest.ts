// Original file: proto/volume.proto

import type { Long } from '@grpc/proto-loader';

export interface MoveVolumeRequestInput {
  'ref'?: (string);
  'node'?: (string);
  'max_pause'?: (number | string | Long);
  'force'?: (boolean);
  '_force'?: "force";
}

export interface MoveVolumeRequest {
  'ref': (string);
  'node': (string);
  'max_pause': (number);
  'force'?: (boolean);
}
