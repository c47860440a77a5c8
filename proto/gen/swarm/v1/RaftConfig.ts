// Original file: proto/cluster.proto

import type { Long } from '@grpc/proto-loader';

export interface RaftConfigInput {
  'snapshot_interval'?: (number | string | Long);
  'keep_old_snapshots'?: (number | string | Long);
  'log_entries_for_slow_followers'?: (number | string | Long);
  'heartbeat_tick'?: (number | string | Long);
  'election_tick'?: (number | string | Long);
}

export interface RaftConfig {
  'snapshot_interval': (number);
  'keep_old_snapshots': (number);
  'log_entries_for_slow_followers': (number);
  'heartbeat_tick': (number);
  'election_tick': (number);
}
