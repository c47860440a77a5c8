// Original file: proto/raft.proto

import type { Long } from '@grpc/proto-loader';

export interface RaftHeartbeatReplyInput {
  'round'?: (number | string | Long);
  'delay'?: (number | string | Long);
  'rest'?: (number | string | Long);
  'applied'?: (number | string | Long);
  '_round'?: "round";
  '_delay'?: "delay";
  '_rest'?: "rest";
  '_applied'?: "applied";
}

export interface RaftHeartbeatReply {
  'round'?: (number);
  'delay'?: (number);
  'rest'?: (number);
  'applied'?: (number);
}
