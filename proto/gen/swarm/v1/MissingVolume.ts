// Original file: proto/stack-backup.proto


export interface MissingVolumeInput {
  'id'?: (string);
  'reason'?: (string);
  'backup_time'?: (string);
  'is_skipped'?: (boolean);
  'label'?: (string);
}

export interface MissingVolume {
  'id': (string);
  'reason': (string);
  'backup_time': (string);
  'is_skipped': (boolean);
  'label': (string);
}
