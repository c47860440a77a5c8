// Original file: proto/anonymous-volume.proto


export interface ImageLookupInput {
  'image'?: (string);
  'registry_auth'?: (string);
  'services'?: (string)[];
}

export interface ImageLookup {
  'image': (string);
  'registry_auth': (string);
  'services': (string)[];
}
