// Original file: proto/stack-backup.proto

import type { Long } from '@grpc/proto-loader';

export interface BackupSetInput {
  'id'?: (string);
  'stack'?: (string);
  'target'?: (string);
  'cluster_id'?: (string);
  'snapshot'?: (string);
  'time'?: (string);
  'revision'?: (number | string | Long);
  'release'?: (string);
  'bytes'?: (number | string | Long);
  'suspect'?: (boolean);
  'ancestors'?: (string)[];
  'fork_times'?: ({[key: string]: string});
}

export interface BackupSet {
  'id': (string);
  'stack': (string);
  'target': (string);
  'cluster_id': (string);
  'snapshot': (string);
  'time': (string);
  'revision': (number);
  'release': (string);
  'bytes': (number);
  'suspect': (boolean);
  'ancestors': (string)[];
  'fork_times': ({[key: string]: string});
}
