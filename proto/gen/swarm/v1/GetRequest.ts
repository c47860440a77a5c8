// Original file: proto/requests.proto


export interface GetRequestInput {
  'ref'?: (string);
}

export interface GetRequest {
  'ref': (string);
}
