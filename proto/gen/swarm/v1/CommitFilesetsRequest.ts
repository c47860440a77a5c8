// Original file: proto/fileset.proto


export interface CommitFilesetsRequestInput {
  'stack'?: (string);
  'digests'?: (string)[];
}

export interface CommitFilesetsRequest {
  'stack': (string);
  'digests': (string)[];
}
