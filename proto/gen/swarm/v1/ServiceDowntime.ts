// Original file: proto/downtime.proto

import type { Long } from '@grpc/proto-loader';

export interface ServiceDowntimeInput {
  'service'?: (string);
  'action'?: (string);
  'kind'?: (string);
  'reason'?: (string);
  'subject'?: (string);
  'remedy'?: (string);
  'stopped_tasks'?: (number);
  'node'?: (string);
  'schedule'?: (string);
  'hold'?: (number | string | Long);
  'has_published_ports'?: (boolean);
  'members'?: (number);
}

export interface ServiceDowntime {
  'service': (string);
  'action': (string);
  'kind': (string);
  'reason': (string);
  'subject': (string);
  'remedy': (string);
  'stopped_tasks': (number);
  'node': (string);
  'schedule': (string);
  'hold': (number);
  'has_published_ports': (boolean);
  'members': (number);
}
