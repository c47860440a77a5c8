// Original file: proto/fileset.proto


export interface CommitFilesetsResponseInput {
  'missing'?: (string)[];
}

export interface CommitFilesetsResponse {
  'missing': (string)[];
}
