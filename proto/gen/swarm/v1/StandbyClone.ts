// Original file: proto/volume.proto


export interface StandbyCloneInput {
  'id'?: (string);
  'node_id'?: (string);
  'name'?: (string);
  'complete_until'?: (string);
}

export interface StandbyClone {
  'id': (string);
  'node_id': (string);
  'name': (string);
  'complete_until': (string);
}
