// Original file: proto/compose.proto


export interface ComposeVolumeInput {
  'name'?: (string);
  'key'?: (string);
}

export interface ComposeVolume {
  'name': (string);
  'key': (string);
}
