// Original file: proto/container.proto

import type { Long } from '@grpc/proto-loader';

export interface ReadyCheckInput {
  'path'?: (string);
  'port'?: (number | string | Long);
  'command'?: (string)[];
  'interval'?: (number | string | Long);
  'timeout'?: (number | string | Long);
  'retries'?: (number | string | Long);
  'start_period'?: (number | string | Long);
}

export interface ReadyCheck {
  'path': (string);
  'port': (number);
  'command': (string)[];
  'interval': (number);
  'timeout': (number);
  'retries': (number);
  'start_period': (number);
}
