// Original file: proto/health.proto

import type { Long } from '@grpc/proto-loader';

export interface SetSilenceRequestInput {
  'target'?: (string);
  'duration'?: (number | string | Long);
  'comment'?: (string);
}

export interface SetSilenceRequest {
  'target': (string);
  'duration': (number);
  'comment': (string);
}
