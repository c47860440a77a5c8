// Original file: proto/backup.proto


export interface RestorableSpanInput {
  'from'?: (string);
  'until'?: (string);
}

export interface RestorableSpan {
  'from': (string);
  'until': (string);
}
