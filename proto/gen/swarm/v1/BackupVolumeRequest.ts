// Original file: proto/backup.proto


export interface BackupVolumeRequestInput {
  'ref'?: (string);
  'accept'?: (boolean);
}

export interface BackupVolumeRequest {
  'ref': (string);
  'accept': (boolean);
}
