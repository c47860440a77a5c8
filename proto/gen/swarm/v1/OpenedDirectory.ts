// Original file: proto/dataset.proto


export interface OpenedDirectoryInput {
  'volume'?: (string);
  'path'?: (string);
  'image'?: (string);
}

export interface OpenedDirectory {
  'volume': (string);
  'path': (string);
  'image': (string);
}
