// Original file: proto/requests.proto


export interface RemoveNetworkRequestInput {
  'ref'?: (string);
  'when_unused'?: (boolean);
}

export interface RemoveNetworkRequest {
  'ref': (string);
  'when_unused': (boolean);
}
