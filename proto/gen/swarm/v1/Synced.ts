// Original file: proto/requests.proto

import type { Long } from '@grpc/proto-loader';

export interface SyncedInput {
  'index'?: (number | string | Long);
  'time'?: (string);
  '_time'?: "time";
}

export interface Synced {
  'index': (number);
  'time'?: (string);
}
