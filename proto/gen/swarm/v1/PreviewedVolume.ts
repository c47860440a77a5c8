// Original file: proto/backup.proto


export interface PreviewedVolumeInput {
  'name'?: (string);
  'node'?: (string);
  'method'?: (string);
}

export interface PreviewedVolume {
  'name': (string);
  'node': (string);
  'method': (string);
}
