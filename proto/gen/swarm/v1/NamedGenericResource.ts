// Original file: proto/resources.proto


export interface NamedGenericResourceInput {
  'kind'?: (string);
  'value'?: (string);
}

export interface NamedGenericResource {
  'kind': (string);
  'value': (string);
}
