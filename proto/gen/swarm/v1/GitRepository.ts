// Original file: proto/revision.proto


export interface GitRepositoryInput {
  'remote'?: (string);
  'root_commit'?: (string);
}

export interface GitRepository {
  'remote': (string);
  'root_commit': (string);
}
