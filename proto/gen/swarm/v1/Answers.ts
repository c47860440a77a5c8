// Original file: proto/health.proto

import type { Long } from '@grpc/proto-loader';

export interface AnswersInput {
  'seconds'?: (number);
  'requests'?: (number | string | Long);
  'errors'?: (number | string | Long);
  'latency'?: (number | string);
}

export interface Answers {
  'seconds': (number);
  'requests': (number);
  'errors': (number);
  'latency': (number);
}
