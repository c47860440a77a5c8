// Original file: proto/revision.proto


export interface ConvertedFolderInput {
  'node_id'?: (string);
  'path'?: (string);
  'volume'?: (string);
}

export interface ConvertedFolder {
  'node_id': (string);
  'path': (string);
  'volume': (string);
}
