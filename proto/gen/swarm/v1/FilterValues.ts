// Original file: proto/requests.proto


export interface FilterValuesInput {
  'values'?: (string)[];
}

export interface FilterValues {
  'values': (string)[];
}
