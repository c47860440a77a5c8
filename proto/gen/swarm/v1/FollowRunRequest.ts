// Original file: proto/run.proto

import type { Long } from '@grpc/proto-loader';

export interface FollowRunRequestInput {
  'id'?: (string);
  'seen'?: (number | string | Long);
  'start'?: (boolean);
}

export interface FollowRunRequest {
  'id': (string);
  'seen': (number);
  'start': (boolean);
}
