// Original file: proto/backup.proto


export interface RestoreNodesRequestInput {
  'refs'?: (string)[];
  'dry_run'?: (boolean);
  'replace'?: (boolean);
}

export interface RestoreNodesRequest {
  'refs': (string)[];
  'dry_run': (boolean);
  'replace': (boolean);
}
