// Original file: proto/backup.proto


export interface RestorePreviewInput {
  'target'?: (string);
  'snapshot'?: (string);
  'time'?: (string);
  'until'?: (string);
  'node'?: (string);
  'replaces'?: (boolean);
}

export interface RestorePreview {
  'target': (string);
  'snapshot': (string);
  'time': (string);
  'until': (string);
  'node': (string);
  'replaces': (boolean);
}
