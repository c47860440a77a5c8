// Original file: proto/question.proto


export interface UnstoredValuesInput {
  'variables'?: ({[key: string]: string});
  'secrets'?: ({[key: string]: string});
}

export interface UnstoredValues {
  'variables': ({[key: string]: string});
  'secrets': ({[key: string]: string});
}
