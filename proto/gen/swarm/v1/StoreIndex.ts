// Original file: proto/relay.proto

import type { Long } from '@grpc/proto-loader';

export interface StoreIndexInput {
  'index'?: (number | string | Long);
}

export interface StoreIndex {
  'index': (number);
}
