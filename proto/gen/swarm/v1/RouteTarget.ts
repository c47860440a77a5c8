// Original file: proto/route.proto


export interface RouteTargetInput {
  'key'?: (string);
  'service_id'?: (string);
  'address'?: (string);
  'port'?: (number);
  'canary'?: (boolean);
}

export interface RouteTarget {
  'key': (string);
  'service_id': (string);
  'address': (string);
  'port': (number);
  'canary': (boolean);
}
