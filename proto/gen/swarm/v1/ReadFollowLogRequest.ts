// Original file: proto/follow.proto

import type { Long } from '@grpc/proto-loader';

export interface ReadFollowLogRequestInput {
  'stack'?: (string);
  'attempt_id'?: (string);
  'from'?: (number | string | Long);
  'tail'?: (number);
}

export interface ReadFollowLogRequest {
  'stack': (string);
  'attempt_id': (string);
  'from': (number);
  'tail': (number);
}
