// Original file: proto/backup.proto

import type { Long } from '@grpc/proto-loader';

export interface FreezeForecastInput {
  'copy_bytes'?: (number | string | Long);
  'expected_pause'?: (number | string | Long);
  'max_pause'?: (number | string | Long);
}

export interface FreezeForecast {
  'copy_bytes': (number);
  'expected_pause': (number);
  'max_pause': (number);
}
