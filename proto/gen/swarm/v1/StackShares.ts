// Original file: proto/cluster.proto


export interface StackSharesInput {
  'stack'?: (string);
  'items'?: (string)[];
}

export interface StackShares {
  'stack': (string);
  'items': (string)[];
}
