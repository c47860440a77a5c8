// Original file: proto/timeline.proto

import type { Long } from '@grpc/proto-loader';

export interface TimelinePageHeadInput {
  'first'?: (string);
  'last'?: (string);
  'earliest'?: (string);
  'latest'?: (string);
  'content_bytes'?: (number | string | Long);
  'stored_bytes'?: (number | string | Long);
}

export interface TimelinePageHead {
  'first': (string);
  'last': (string);
  'earliest': (string);
  'latest': (string);
  'content_bytes': (number);
  'stored_bytes': (number);
}
