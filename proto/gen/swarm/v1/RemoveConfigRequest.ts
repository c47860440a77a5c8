// Original file: proto/requests.proto


export interface RemoveConfigRequestInput {
  'ref'?: (string);
  'when_unused'?: (boolean);
}

export interface RemoveConfigRequest {
  'ref': (string);
  'when_unused': (boolean);
}
