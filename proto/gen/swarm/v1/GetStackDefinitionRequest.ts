// Original file: proto/stack-definition.proto


export interface GetStackDefinitionRequestInput {
  'stack'?: (string);
}

export interface GetStackDefinitionRequest {
  'stack': (string);
}
