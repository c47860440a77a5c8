// Original file: proto/usage.proto


export interface GetUsageRequestInput {
  'ref'?: (string);
  'kind'?: (string);
  'since'?: (string);
  'until'?: (string);
  'points'?: (number);
  'measures'?: (string)[];
}

export interface GetUsageRequest {
  'ref': (string);
  'kind': (string);
  'since': (string);
  'until': (string);
  'points': (number);
  'measures': (string)[];
}
