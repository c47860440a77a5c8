// Original file: proto/fileset.proto


export interface FolderVersionInput {
  'volume'?: (string);
  'digest'?: (string);
  'is_data'?: (boolean);
  'since'?: (string);
  'is_first'?: (boolean);
  'former_digest'?: (string);
  'is_reverted'?: (boolean);
}

export interface FolderVersion {
  'volume': (string);
  'digest': (string);
  'is_data': (boolean);
  'since': (string);
  'is_first': (boolean);
  'former_digest': (string);
  'is_reverted': (boolean);
}
