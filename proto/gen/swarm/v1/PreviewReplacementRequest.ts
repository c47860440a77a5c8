// Original file: proto/backup.proto


export interface PreviewReplacementRequestInput {
  'ref'?: (string);
  'node'?: (string);
  'restore'?: (boolean);
}

export interface PreviewReplacementRequest {
  'ref': (string);
  'node': (string);
  'restore': (boolean);
}
