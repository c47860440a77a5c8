// Original file: proto/variable.proto


export interface ListStackVariablesRequestInput {
  'stack'?: (string);
}

export interface ListStackVariablesRequest {
  'stack': (string);
}
