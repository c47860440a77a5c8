// Original file: proto/route.proto

import type { Long } from '@grpc/proto-loader';

export interface DisruptionInput {
  'node_id'?: (string);
  'service_id'?: (string);
  'held'?: (number | string | Long);
  'lost'?: (number | string | Long);
  'waiting'?: (number);
  'cut'?: (number | string | Long);
  'service_name'?: (string);
  'errors'?: (number | string | Long);
  'waits'?: ({[key: string]: number | string | Long});
}

export interface Disruption {
  'node_id': (string);
  'service_id': (string);
  'held': (number);
  'lost': (number);
  'waiting': (number);
  'cut': (number);
  'service_name': (string);
  'errors': (number);
  'waits': ({[key: string]: number});
}
