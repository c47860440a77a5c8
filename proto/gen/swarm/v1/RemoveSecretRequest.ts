// Original file: proto/requests.proto


export interface RemoveSecretRequestInput {
  'ref'?: (string);
  'when_unused'?: (boolean);
}

export interface RemoveSecretRequest {
  'ref': (string);
  'when_unused': (boolean);
}
