// Original file: proto/host-path.proto


export interface FoundHostPathInput {
  'path'?: (string);
  'node_ids'?: (string)[];
}

export interface FoundHostPath {
  'path': (string);
  'node_ids': (string)[];
}
