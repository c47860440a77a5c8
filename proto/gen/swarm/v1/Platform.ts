// Original file: proto/image.proto


export interface PlatformInput {
  'architecture'?: (string);
  'os'?: (string);
}

export interface Platform {
  'architecture': (string);
  'os': (string);
}
