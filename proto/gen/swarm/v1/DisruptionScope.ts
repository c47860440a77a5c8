// Original file: proto/route.proto


export interface DisruptionScopeInput {
  'services'?: (string)[];
  'stack'?: (string);
  'node_ids'?: (string)[];
}

export interface DisruptionScope {
  'services': (string)[];
  'stack': (string);
  'node_ids': (string)[];
}
