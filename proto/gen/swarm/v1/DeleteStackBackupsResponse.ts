// Original file: proto/stack-backup.proto


export interface _swarm_v1_DeleteStackBackupsResponse_RepositoryInput {
  'address'?: (string);
  'volume'?: (string);
  'snapshots'?: (number);
  'wal_parts'?: (number);
}

export interface _swarm_v1_DeleteStackBackupsResponse_Repository {
  'address': (string);
  'volume': (string);
  'snapshots': (number);
  'wal_parts': (number);
}

export interface DeleteStackBackupsResponseInput {
  'repositories'?: (_swarm_v1_DeleteStackBackupsResponse_RepositoryInput)[];
  'kept'?: (string)[];
}

export interface DeleteStackBackupsResponse {
  'repositories': (_swarm_v1_DeleteStackBackupsResponse_Repository)[];
  'kept': (string)[];
}
