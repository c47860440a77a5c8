// Original file: proto/release.proto

import type { Long } from '@grpc/proto-loader';

export interface PromotionInput {
  'ref'?: (string);
  'version'?: (number | string | Long);
  'revision'?: (number | string | Long);
  'stack_revision'?: (number | string | Long);
  'meant'?: "version"|"revision"|"stack_revision";
}

export interface Promotion {
  'ref': (string);
  'version'?: (number);
  'revision'?: (number);
  'stack_revision'?: (number);
}
