// Original file: proto/fileset.proto


export interface CommitFilesetsRequestInput {
  'stack'?: (string);
  'digests'?: (string)[];
  'assembled_manifest'?: (Buffer | Uint8Array | string);
}

export interface CommitFilesetsRequest {
  'stack': (string);
  'digests': (string)[];
  'assembled_manifest': (Buffer);
}
