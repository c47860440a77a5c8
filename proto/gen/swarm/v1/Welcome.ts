// Original file: proto/dispatcher.proto

import type { Long } from '@grpc/proto-loader';

export interface WelcomeInput {
  'session_id'?: (string);
  'heartbeat_period'?: (number | string | Long);
  'connect_patience'?: (number);
  'return_within'?: (number);
  'feature_level'?: (number);
}

export interface Welcome {
  'session_id': (string);
  'heartbeat_period': (number);
  'connect_patience': (number);
  'return_within': (number);
  'feature_level': (number);
}
