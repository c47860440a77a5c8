// Original file: proto/dispatcher.proto


export interface NetworkFactInput {
  'code'?: (string);
  'values'?: (string)[];
}

export interface NetworkFact {
  'code': (string);
  'values': (string)[];
}
