// Original file: proto/anonymous-volume.proto


export interface ImageVolumesInput {
  'image'?: (string);
  'targets'?: (string)[];
}

export interface ImageVolumes {
  'image': (string);
  'targets': (string)[];
}
