// Original file: proto/downtime.proto

import type { Long } from '@grpc/proto-loader';

export interface AffectedSiteInput {
  'service'?: (string);
  'route'?: (string);
  'hold'?: (number | string | Long);
}

export interface AffectedSite {
  'service': (string);
  'route': (string);
  'hold': (number);
}
