// Original file: proto/cluster.proto


export interface DowntimeInput {
  'from'?: (string);
  'to'?: (string);
  'is_told'?: (boolean);
}

export interface Downtime {
  'from': (string);
  'to': (string);
  'is_told': (boolean);
}
