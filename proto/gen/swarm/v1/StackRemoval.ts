// Original file: proto/revision.proto

import type { Long } from '@grpc/proto-loader';

export interface StackRemovalInput {
  'target'?: (number | string | Long);
  'replicas'?: ({[key: string]: number | string | Long});
  'stopped'?: (string)[];
  'index'?: (number | string | Long);
  'hours_left'?: (number);
  'is_undone'?: (boolean);
}

export interface StackRemoval {
  'target': (number);
  'replicas': ({[key: string]: number});
  'stopped': (string)[];
  'index': (number);
  'hours_left': (number);
  'is_undone': (boolean);
}
