// Original file: proto/raft.proto

import type { Long } from '@grpc/proto-loader';

export interface RaftHeartbeatReplyInput {
  'round'?: (number | string | Long);
  'delay'?: (number | string | Long);
  'rest'?: (number | string | Long);
  '_round'?: "round";
  '_delay'?: "delay";
  '_rest'?: "rest";
}

export interface RaftHeartbeatReply {
  'round'?: (number);
  'delay'?: (number);
  'rest'?: (number);
}
