// Original file: proto/sample.proto

import type { Long } from '@grpc/proto-loader';

export interface RequestSampleInput {
  'service_id'?: (string);
  'canary'?: (boolean);
  'seconds'?: (number | string);
  'requests'?: (number | string | Long);
  'errors'?: (number | string | Long);
  'latency'?: (number | string);
  '_latency'?: "latency";
}

export interface RequestSample {
  'service_id': (string);
  'canary': (boolean);
  'seconds': (number);
  'requests': (number);
  'errors': (number);
  'latency'?: (number);
}
