// Original file: proto/control.proto


export interface WatchRequestInput {
  'service_ids'?: (string)[];
  'nodes'?: (boolean);
  'kinds'?: (string)[];
  'stack'?: (string);
  '_stack'?: "stack";
}

export interface WatchRequest {
  'service_ids': (string)[];
  'nodes': (boolean);
  'kinds': (string)[];
  'stack'?: (string);
}
