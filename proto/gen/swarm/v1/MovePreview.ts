// Original file: proto/volume.proto


export interface MovePreviewInput {
  'to_node'?: (string);
  'volumes'?: (string)[];
  'tasks'?: (string)[];
  'warnings'?: (string)[];
}

export interface MovePreview {
  'to_node': (string);
  'volumes': (string)[];
  'tasks': (string)[];
  'warnings': (string)[];
}
