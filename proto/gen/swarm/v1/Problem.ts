// Original file: proto/health.proto


export interface ProblemInput {
  'rule'?: (string);
  'labels'?: ({[key: string]: string});
  'text'?: (string);
  'detail'?: (string);
}

export interface Problem {
  'rule': (string);
  'labels': ({[key: string]: string});
  'text': (string);
  'detail': (string);
}
