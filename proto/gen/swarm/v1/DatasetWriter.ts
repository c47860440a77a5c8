// Original file: proto/dataset.proto

import type { Long } from '@grpc/proto-loader';

// Original file: proto/dataset.proto

export const _swarm_v1_DatasetWriter_Home = {
  none: 'none',
  current: 'current',
  former: 'former',
} as const;

export type _swarm_v1_DatasetWriter_HomeInput =
  | 'none'
  | 0
  | 'current'
  | 1
  | 'former'
  | 2

export type _swarm_v1_DatasetWriter_Home = typeof _swarm_v1_DatasetWriter_Home[keyof typeof _swarm_v1_DatasetWriter_Home]

export interface DatasetWriterInput {
  'service'?: (string);
  'node_id'?: (string);
  'target'?: (string);
  'home'?: (_swarm_v1_DatasetWriter_HomeInput);
  'is_open'?: (boolean);
  'order'?: (number | string | Long);
  'database'?: (string);
}

export interface DatasetWriter {
  'service': (string);
  'node_id': (string);
  'target': (string);
  'home': (_swarm_v1_DatasetWriter_Home);
  'is_open': (boolean);
  'order': (number);
  'database': (string);
}
