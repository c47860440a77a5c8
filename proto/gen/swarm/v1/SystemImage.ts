// Original file: proto/image.proto


export interface SystemImageInput {
  'image'?: (string);
  'pin'?: (string);
  'configs'?: (string)[];
}

export interface SystemImage {
  'image': (string);
  'pin': (string);
  'configs': (string)[];
}
