// Original file: proto/tunnel.proto


export interface VisitInput {
  'container_id'?: (string);
  'action'?: (string);
  'attributes'?: ({[key: string]: string});
  'time'?: (string);
}

export interface Visit {
  'container_id': (string);
  'action': (string);
  'attributes': ({[key: string]: string});
  'time': (string);
}
