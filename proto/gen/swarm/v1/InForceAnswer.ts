// Original file: proto/relay.proto

import type { Long } from '@grpc/proto-loader';

export interface InForceAnswerInput {
  'id'?: (number | string | Long);
}

export interface InForceAnswer {
  'id': (number);
}
