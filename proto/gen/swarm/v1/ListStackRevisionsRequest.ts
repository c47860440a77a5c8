// Original file: proto/release.proto


export interface ListStackRevisionsRequestInput {
  'stack'?: (string);
  'with_services'?: (boolean);
}

export interface ListStackRevisionsRequest {
  'stack': (string);
  'with_services': (boolean);
}
