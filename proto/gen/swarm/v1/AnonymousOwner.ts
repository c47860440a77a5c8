// Original file: proto/anonymous-volume.proto

import type { Long } from '@grpc/proto-loader';

export interface AnonymousOwnerInput {
  'service'?: (string);
  'slot'?: (number | string | Long);
  'target'?: (string);
}

export interface AnonymousOwner {
  'service': (string);
  'slot': (number);
  'target': (string);
}
