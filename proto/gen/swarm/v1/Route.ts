// Original file: proto/route.proto

import type { Long } from '@grpc/proto-loader';

// Original file: proto/route.proto

export const _swarm_v1_Route_Protocol = {
  http: 'http',
  h2c: 'h2c',
} as const;

export type _swarm_v1_Route_ProtocolInput =
  | 'http'
  | 0
  | 'h2c'
  | 1

export type _swarm_v1_Route_Protocol = typeof _swarm_v1_Route_Protocol[keyof typeof _swarm_v1_Route_Protocol]

// Original file: proto/route.proto

export const _swarm_v1_Route_Tls = {
  acme: 'acme',
  internal: 'internal',
  secret: 'secret',
  none: 'none',
} as const;

export type _swarm_v1_Route_TlsInput =
  | 'acme'
  | 0
  | 'internal'
  | 1
  | 'secret'
  | 2
  | 'none'
  | 3

export type _swarm_v1_Route_Tls = typeof _swarm_v1_Route_Tls[keyof typeof _swarm_v1_Route_Tls]

export interface RouteInput {
  'host'?: (string);
  'path'?: (string);
  'port'?: (number);
  'protocol'?: (_swarm_v1_Route_ProtocolInput);
  'redirect'?: (string);
  'tls'?: (_swarm_v1_Route_TlsInput);
  'secret_id'?: (string);
  'secret_name'?: (string);
  'from_label'?: (boolean);
  'idle_timeout'?: (number | string | Long);
  'log_requests'?: (boolean);
}

export interface Route {
  'host': (string);
  'path': (string);
  'port': (number);
  'protocol': (_swarm_v1_Route_Protocol);
  'redirect': (string);
  'tls': (_swarm_v1_Route_Tls);
  'secret_id': (string);
  'secret_name': (string);
  'from_label': (boolean);
  'idle_timeout': (number);
  'log_requests': (boolean);
}
