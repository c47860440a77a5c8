// Original file: proto/stack-backup.proto


export interface SetImageInput {
  'name'?: (string);
  'config'?: (string);
}

export interface SetImage {
  'name': (string);
  'config': (string);
}
