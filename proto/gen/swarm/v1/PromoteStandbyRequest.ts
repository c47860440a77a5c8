// Original file: proto/volume.proto


export interface PromoteStandbyRequestInput {
  'ref'?: (string);
  'force'?: (boolean);
}

export interface PromoteStandbyRequest {
  'ref': (string);
  'force': (boolean);
}
