// Original file: proto/volume.proto


export interface BackupOptOutInput {
  'stack'?: (boolean);
  'sources'?: (string)[];
}

export interface BackupOptOut {
  'stack': (boolean);
  'sources': (string)[];
}
