// Original file: proto/volume.proto


export interface VolumeOnNodeInput {
  'name'?: (string);
  'node'?: (string);
}

export interface VolumeOnNode {
  'name': (string);
  'node': (string);
}
