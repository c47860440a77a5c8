// Original file: proto/dataset.proto

import type { Long } from '@grpc/proto-loader';

export interface FormerServiceInput {
  'name'?: (string);
  'epoch'?: (number | string | Long);
}

export interface FormerService {
  'name': (string);
  'epoch': (number);
}
