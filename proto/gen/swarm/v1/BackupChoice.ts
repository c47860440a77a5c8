// Original file: proto/volume.proto


export interface BackupChoiceInput {
  'target'?: (string);
  'cluster_id'?: (string);
  'snapshot'?: (string);
  'volume_id'?: (string);
  'at'?: (string);
  'allow_partial'?: (boolean);
}

export interface BackupChoice {
  'target': (string);
  'cluster_id': (string);
  'snapshot': (string);
  'volume_id': (string);
  'at': (string);
  'allow_partial': (boolean);
}
