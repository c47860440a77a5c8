// Original file: proto/run.proto


export interface EndRunRequestInput {
  'id'?: (string);
}

export interface EndRunRequest {
  'id': (string);
}
