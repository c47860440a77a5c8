// Original file: proto/health.proto

import type { Long } from '@grpc/proto-loader';

export interface WayBackInput {
  'service'?: (string);
  'stack'?: (string);
  'revision'?: (number | string | Long);
}

export interface WayBack {
  'service': (string);
  'stack': (string);
  'revision': (number);
}
