// Original file: proto/dispatcher.proto

import type { Long } from '@grpc/proto-loader';

export interface WelcomeInput {
  'session_id'?: (string);
  'heartbeat_period'?: (number | string | Long);
  'answers_heartbeats'?: (boolean);
  'confirms_withdrawals'?: (boolean);
  'takes_samples'?: (boolean);
  'connect_patience'?: (number);
  'return_within'?: (number);
  'feature_level'?: (number);
}

export interface Welcome {
  'session_id': (string);
  'heartbeat_period': (number);
  'answers_heartbeats': (boolean);
  'confirms_withdrawals': (boolean);
  'takes_samples': (boolean);
  'connect_patience': (number);
  'return_within': (number);
  'feature_level': (number);
}
