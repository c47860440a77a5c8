// Original file: proto/stack-backup.proto


export interface DeleteStackBackupsRequestInput {
  'stack'?: (string);
  'target'?: (string);
  'cluster_id'?: (string);
  'volumes'?: (string)[];
  'confirmed'?: (string)[];
}

export interface DeleteStackBackupsRequest {
  'stack': (string);
  'target': (string);
  'cluster_id': (string);
  'volumes': (string)[];
  'confirmed': (string)[];
}
