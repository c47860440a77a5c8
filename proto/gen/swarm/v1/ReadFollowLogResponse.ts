// Original file: proto/follow.proto

import type { Long } from '@grpc/proto-loader';

export interface ReadFollowLogResponseInput {
  'lines'?: (string)[];
  'next'?: (number | string | Long);
}

export interface ReadFollowLogResponse {
  'lines': (string)[];
  'next': (number);
}
