// Original file: proto/requests.proto

import type { Long } from '@grpc/proto-loader';

export interface PreviewDrainRequestInput {
  'ref'?: (string);
  'drain_time'?: (number | string | Long);
  '_drain_time'?: "drain_time";
}

export interface PreviewDrainRequest {
  'ref': (string);
  'drain_time'?: (number);
}
