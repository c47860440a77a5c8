// Original file: proto/relay.proto

import type { Long } from '@grpc/proto-loader';

export interface InForceQuestionInput {
  'id'?: (number | string | Long);
  'index'?: (number | string | Long);
  'network_ids'?: (string)[];
  'task_ids'?: (string)[];
  'drain'?: (number | string | Long);
}

export interface InForceQuestion {
  'id': (number);
  'index': (number);
  'network_ids': (string)[];
  'task_ids': (string)[];
  'drain': (number);
}
