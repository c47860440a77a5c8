// Original file: proto/usage.proto

import type { Long } from '@grpc/proto-loader';

export interface UsagePlaceInput {
  'start'?: (number | string | Long);
  'step'?: (number);
  'covered'?: (Buffer | Uint8Array | string);
}

export interface UsagePlace {
  'start': (number);
  'step': (number);
  'covered': (Buffer);
}
