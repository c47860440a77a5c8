// Original file: proto/timeline.proto


export interface TimelineSpanInput {
  'after'?: (string);
  'through'?: (string);
}

export interface TimelineSpan {
  'after': (string);
  'through': (string);
}
