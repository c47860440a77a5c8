// Original file: proto/release.proto


export interface SetStoppedRequestInput {
  'refs'?: (string)[];
  'stopped'?: (boolean);
}

export interface SetStoppedRequest {
  'refs': (string)[];
  'stopped': (boolean);
}
