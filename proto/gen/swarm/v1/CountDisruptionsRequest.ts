// Original file: proto/route.proto


export interface CountDisruptionsRequestInput {
  'service_ids'?: (string)[];
}

export interface CountDisruptionsRequest {
  'service_ids': (string)[];
}
