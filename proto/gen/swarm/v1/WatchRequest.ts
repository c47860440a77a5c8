// Original file: proto/requests.proto


export interface WatchRequestInput {
  'service_ids'?: (string)[];
  'nodes'?: (boolean);
  'kinds'?: (string)[];
  'stack'?: (string);
  'own_copy'?: (boolean);
  '_stack'?: "stack";
  '_own_copy'?: "own_copy";
}

export interface WatchRequest {
  'service_ids': (string)[];
  'nodes': (boolean);
  'kinds': (string)[];
  'stack'?: (string);
  'own_copy'?: (boolean);
}
