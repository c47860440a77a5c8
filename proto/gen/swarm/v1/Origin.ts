// Original file: proto/timeline.proto


export interface OriginInput {
  'time'?: (string);
  'author'?: (string);
  'loop'?: (string);
}

export interface Origin {
  'time': (string);
  'author': (string);
  'loop': (string);
}
