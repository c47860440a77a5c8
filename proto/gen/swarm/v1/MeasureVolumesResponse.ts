// Original file: proto/volume.proto

import type { Long } from '@grpc/proto-loader';

export interface MeasureVolumesResponseInput {
  'bytes'?: ({[key: string]: number | string | Long});
}

export interface MeasureVolumesResponse {
  'bytes': ({[key: string]: number});
}
