// Original file: proto/route.proto


export interface ReservedRouteInput {
  'route'?: (string);
  'stack'?: (string);
}

export interface ReservedRoute {
  'route': (string);
  'stack': (string);
}
