// Original file: proto/requests.proto


export interface RemoveServiceRequestInput {
  'ref'?: (string);
}

export interface RemoveServiceRequest {
  'ref': (string);
}
