// Original file: proto/anonymous-volume.proto


export interface AnonymousMountInput {
  'name'?: (string);
  'target'?: (string);
}

export interface AnonymousMount {
  'name': (string);
  'target': (string);
}
