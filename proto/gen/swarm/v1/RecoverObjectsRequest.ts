// Original file: proto/release.proto

import type { Long } from '@grpc/proto-loader';

export interface RecoverObjectsRequestInput {
  'stack'?: (string);
  'revision'?: (number | string | Long);
}

export interface RecoverObjectsRequest {
  'stack': (string);
  'revision': (number);
}
