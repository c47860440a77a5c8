// Original file: proto/anonymous-volume.proto

import type { Long } from '@grpc/proto-loader';

export interface ImageVolumesInput {
  'image'?: (string);
  'targets'?: (string)[];
  'check_interval'?: (number | string | Long);
  'check_start_period'?: (number | string | Long);
  'is_exact'?: (boolean);
  'stop_signal'?: (string);
  'postgres_data'?: (string);
  'postgres_major'?: (number);
}

export interface ImageVolumes {
  'image': (string);
  'targets': (string)[];
  'check_interval': (number);
  'check_start_period': (number);
  'is_exact': (boolean);
  'stop_signal': (string);
  'postgres_data': (string);
  'postgres_major': (number);
}
