// Original file: proto/fileset.proto


export interface ProjectVolumeInput {
  'name'?: (string);
  'has_data'?: (boolean);
  'is_seeded'?: (boolean);
}

export interface ProjectVolume {
  'name': (string);
  'has_data': (boolean);
  'is_seeded': (boolean);
}
