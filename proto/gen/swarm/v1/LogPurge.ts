// Original file: proto/cluster.proto


export interface LogPurgeInput {
  'service_name'?: (string);
  'until'?: (string);
}

export interface LogPurge {
  'service_name': (string);
  'until': (string);
}
