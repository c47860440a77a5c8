// Original file: proto/service.proto

import type { Long } from '@grpc/proto-loader';

export interface CanaryInput {
  'tasks'?: (number | string | Long);
  'traffic'?: (number);
  'promote_after'?: (number | string | Long);
  '_traffic'?: "traffic";
}

export interface Canary {
  'tasks': (number);
  'traffic'?: (number);
  'promote_after': (number);
}
